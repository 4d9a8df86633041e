// Runs one of Kafka's tools for each input line, all in this JVM, so that the client's code stays compiled between measurements.

void main() throws Exception {
    for (String line; (line = IO.readln()) != null; ) {
        String[] words = line.split(" ");
        Class.forName("org.apache.kafka.tools." + words[0])
            .getMethod("main", String[].class)
            .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
        IO.println("END");
    }
}
