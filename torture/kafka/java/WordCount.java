// Counts the words of the topic ID-lines into ID-counts. Arguments: the bootstrap servers, a state directory, ID, and settings as KEY=VALUE.

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

void main(String[] args) {
    var config = new Properties();
    config.put("application.id", args[2]);
    config.put("bootstrap.servers", args[0]);
    config.put("state.dir", args[1]);
    config.put("commit.interval.ms", 100);
    config.put("consumer.session.timeout.ms", 6000);
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    for (var setting : List.of(args).subList(3, args.length)) config.put(setting.split("=")[0], setting.split("=")[1]);
    var builder = new StreamsBuilder();
    builder.<String, String>stream(args[2] + "-lines")
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((_, word) -> word)
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .to(args[2] + "-counts");
    var streams = new KafkaStreams(builder.build(), config);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
}
