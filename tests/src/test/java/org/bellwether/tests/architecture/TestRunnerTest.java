package org.bellwether.tests.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `.ci/run` and `packaging/release` in a repository with three parts and a fake Maven.
@Tag("integration")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TestRunnerTest {
    private static final String PARTS = """
            ci parts one two three
            usual minutes 5
            one tests one
            one minutes 5 5
            two tests two
            two minutes 5 5
            three tests three
            three full -Dseed=SEED
            three minutes 5 5
            """;
    /// Logs its step. The environment variable with the name of the step chooses the outcome.
    private static final String MAVEN = """
            #!/usr/bin/env bash
            [[ "$*" =~ (package|verify|integration|one|two|three) ]]
            step="${BASH_REMATCH[1]}"
            echo "$step" >>../steps
            mkdir -p module/target/surefire-reports
            report=module/target/surefire-reports/TEST-org.SomeTest.xml
            echo '<testcase name="a">' >"$report"
            case "${!step}" in
                failure | skipped) echo "<${!step}/>" >>"$report" ;;
                nothing) rm "$report" ;;
                crash) exit 1 ;;
                failure-and-hang) echo '<failure/>' >>"$report" ;&
                hang) sleep 600 & echo $! >../child; wait ;;
            esac
            """;

    @TempDir
    private Path dir;

    @BeforeEach
    void createRepository() throws IOException {
        Files.createDirectory(dir.resolve("repository"));
        Files.writeString(dir.resolve("parts"), PARTS);
        Files.writeString(dir.resolve("mvn"), MAVEN);
        run(0, """
                cp -r "$SOURCE"/{.ci,.gitignore,build,pom.xml} .
                rm -f .ci/*results.tsv
                install -D "$SOURCE/packaging/release" packaging/release
                echo 'echo the build starts >&2; exit 9' >packaging/build
                cp ../parts .ci
                touch ../{buildah,helm,dpkg-deb,apt-get}
                chmod +x ../* packaging/build
                git init -q
                commit""");
    }

    @ParameterizedTest
    @CsvSource({"verify=skipped, skipped tests in SomeTest",
            "integration=skipped, skipped tests in SomeTest", "verify=crash, Maven failed",
            "integration=nothing, no test ran", "two=failure, failures in SomeTest"})
    void ciFailsAndNamesTheCause(String outcome, String cause) throws IOException {
        expect("failed .* " + cause, run(1, outcome + " CI=true .ci/run"));
    }

    @Test
    void onlyCiAddsTheShortForms() throws IOException {
        run(0, ".ci/run");
        assertEquals(List.of("verify", "integration"), takeSteps());

        run(0, "CI=true .ci/run");
        var steps = takeSteps();
        assertEquals(List.of("verify", "integration", "one"), steps.subList(0, 3));
        assertEquals(Set.of("two", "three"), Set.copyOf(steps.subList(3, steps.size())));
        expect("one +missing", run(0, ".ci/run results"));
    }

    @Test
    void ciReportsAPartThatCouldEndTooLate_orThatTheMachineCannotRun() throws IOException {
        var output = run(0, """
                sed -i 's/two minutes 5/two minutes 66/' .ci/parts
                echo 'three needs magic' >>.ci/parts
                CI=true .ci/run""");
        expect("two +short +not run .* no time left", output);
        expect("three +short +not run .*magic", output);
        assertEquals(List.of("verify", "integration", "one"), takeSteps());
    }

    @Test
    void aPartFailsAtItsDeadline() throws IOException {
        expect("one .* failed .* deadline",
                run(1, "sed -i 's/5 5/0 0/' .ci/parts; one=hang .ci/run one"));
    }

    @Test
    void allResumesAfterAnInterruption_andRepeatsNoFailedPart() throws IOException {
        interrupt("one=failure two=hang .ci/run all");
        assertEquals(List.of("verify", "integration", "one", "two"), takeSteps());
        long child = Long.parseLong(Files.readString(dir.resolve("child")).strip());
        Await.until("the test's process to end", () -> ProcessHandle.of(child).isEmpty());

        expect("one +failed .*\ntwo +passed .*\nthree +passed", run(1, ".ci/run all"));
        assertEquals(List.of("package", "two", "three"), takeSteps());
        expect("one +passed .* failed runs of the same commit: 1",
                run(0, ".ci/run one; .ci/run all"));
    }

    @Test
    void aNewCloneContinuesFromTheSavedResults() throws IOException {
        run(1, "two=failure .ci/run usual one two");
        takeSteps();
        expect("one +passed +\\w+ +\\d+ *\ntwo +failed .*\nthree +passed",
                run(1, ".ci/run save; commit; git clone -q . ../clone; cd ../clone; .ci/run all"));
        assertEquals(List.of("package", "three"), takeSteps());
    }

    @Test
    void runsWithOptionsOrChangedFilesAreNotRecorded() throws IOException {
        run(0, ".ci/run one -Dsmall; touch new; .ci/run two");
        expect("one +missing.*\ntwo +missing", run(0, ".ci/run results"));
        expect("Commit your changes", run(2, ".ci/run all"));
    }

    @Test
    void aReleaseNeedsAPassOfEachPart_andShowsThoseOfOlderCommits() throws IOException {
        expect("not passed: usual one two three\n", run(2, "packaging/release"));
        expect("the build starts", run(9, "packaging/release --trial"));

        run(1, "echo 'three needs magic' >>.ci/parts; commit; two=failure .ci/run all");
        expect("not passed: two three\n", run(2, "packaging/release"));
        expect("not passed: two\n", run(2, "packaging/release --except two --except three"));

        expect("one +passed .* an older commit, 1 behind",
                run(9, "commit; .ci/run two; packaging/release --except three"));
        run(1, "one=failure .ci/run one");
        expect("not passed: one\n", run(2, "packaging/release --except three"));
    }

    @Test
    void aFailureCountsAlsoInAShortForm_beforeAnInterruption_andAfterARebase() throws IOException {
        run(1, ".ci/run all; commit; one=failure .ci/run short one");
        interrupt("two=failure-and-hang .ci/run two");
        expect("not passed: one two\n",
                run(2, "git reset -q HEAD~; touch new; commit; packaging/release"));
        run(9, ".ci/run one two; packaging/release");
    }

    @Test
    void aSeedThatHasFailedIsUsedAgain() throws IOException {
        run(1, "RANDOM_SEED=42 three=failure .ci/run three");
        expect("RANDOM_SEED=42 ", run(0, "commit; .ci/run three"));
    }

    @Test
    void aCutLineInTheRecordHidesNoFailure() throws IOException {
        run(1, ".ci/run all; truncate -s -1 .ci/results.tsv; one=failure .ci/run one");
        expect("Correct this line", run(2, "packaging/release"));
    }

    /// Runs the command until Maven hangs.
    private void interrupt(String command) throws IOException {
        run(130, command + """
                &
                until [ -s ../child ]; do kill -0 $!; sleep 0.05; done
                kill $!
                wait $!""");
    }

    private static void expect(String pattern, String output) {
        assertTrue(Pattern.compile(pattern).matcher(output).find(), output);
    }

    /// Returns the calls of Maven since the last call of this method.
    private List<String> takeSteps() throws IOException {
        var steps = Files.readAllLines(dir.resolve("steps"));
        Files.delete(dir.resolve("steps"));
        return steps;
    }

    private String run(int exitCode, String script) throws IOException {
        var builder = new ProcessBuilder("bash", "-ec", """
                commit() {
                    git add -A
                    git -c user.name=test -c user.email=test commit -qm test --allow-empty
                }
                """ + script).directory(dir.resolve("repository").toFile());
        var environment = builder.environment();
        environment.clear();
        environment.put("PATH", dir + ":" + System.getenv("PATH"));
        environment.put("HOME", dir.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("SOURCE", Path.of("..").toRealPath().toString());
        var process = builder.redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exitCode, process.onExit().join().exitValue(), output);
        return output;
    }
}
