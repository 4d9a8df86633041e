// For each JSON line, prints the jar's definition of a message or, given a value, the frame that the jar encodes.

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

void main() throws Exception {
  var json = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
  var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
  for (String line; (line = input.readLine()) != null; ) {
    JsonNode task = json.readTree(line);
    String name = task.get("name").asText();
    IO.println(task.has("value")
        ? encode(name, task.get("version").shortValue(), task.get("value"))
        : json.readTree(Message.class.getResourceAsStream("/common/message/" + name + ".json")));
  }
}

String encode(String name, short version, JsonNode value) throws Exception {
  var message = (ApiMessage) Class.forName("org.apache.kafka.common.message." + name + "DataJsonConverter")
      .getMethod("read", JsonNode.class, short.class).invoke(null, value, version);
  var type = ApiMessageType.fromApiKey(message.apiKey());
  boolean isRequest = name.endsWith("Request");
  Message header = isRequest
      ? new RequestHeaderData().setRequestApiKey(message.apiKey()).setRequestApiVersion(version)
          .setCorrelationId(7).setClientId("c")
      : new ResponseHeaderData().setCorrelationId(7);
  short headerVersion = isRequest ? type.requestHeaderVersion(version) : type.responseHeaderVersion(version);
  return Base64.getEncoder().encodeToString(Utils.toArray(RequestUtils.serialize(header, headerVersion, message, version)));
}
