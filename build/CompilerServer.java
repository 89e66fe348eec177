/// Runs javac again and again in one JVM, which keeps its loaded classes and its compiled code.
/// Reads one argument for javac per line, and prints the messages of javac and then its exit code.
///
/// @param args the ID of the process with which this one ends
void main(String[] args) throws IOException {
    ProcessHandle.of(Long.parseLong(args[0])).orElseThrow().onExit().thenRun(() -> System.exit(0));
    var javac = java.util.spi.ToolProvider.findFirst("javac").orElseThrow();
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine())
        IO.println("exit code " + javac.run(System.out, System.out, line));
}
