package org.bellwether.tests.chart;

import static org.bellwether.tests.harness.BashRunner.HOST;
import static org.bellwether.tests.harness.BashRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.tests.harness.BellProgram;
import org.bellwether.tests.harness.Terminal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `helm` makes of the chart, without Kubernetes.
@Tag("long")
class RenderingTest {
    private static final String TEMPLATE = "helm template shop packaging/chart -n store ";
    private static final String ALL_OBJECTS = " --set monitoring.serviceMonitor=true"
            + ",monitoring.prometheusRule=true,monitoring.dashboard=true,monitoring.labels.team=a"
            + ",tls.issuerRef.name=ca" + HelmRelease.VALUES;

    @BeforeAll
    static void needsHelm() {
        assumeTrue(HOST.attempt("helm version").exitCode() == 0, "not run: it needs helm");
    }

    @Test
    void twoRenderingsAreIdentical() {
        HOST.run("helm lint --strict packaging/chart" + ALL_OBJECTS);
        assertEquals(HOST.run(TEMPLATE + ALL_OBJECTS), HOST.run(TEMPLATE + ALL_OBJECTS));
    }

    @Test
    void plainManifestIsThatOfTheChart() {
        HOST.run("packaging/render-manifest | diff -B packaging/kubernetes.yaml -");
    }

    @Test
    void chartHasTheVersionOfTheBinary() {
        var version = HOST.run(BellProgram.inShell() + " version | cut -d ' ' -f 2");
        assertEquals("appVersion: " + version + "\nversion: " + version,
                HOST.run("helm show chart packaging/chart | grep -E '^(appV|v)ersion'"));
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "3,3", "4,3", "5,5", "8,5"})
    void votersFollowTheReplicas(int replicas, int voters) {
        var objects = HOST.run(TEMPLATE + "--set replicas=" + replicas);
        assertContains("voters = " + voters + "\n", objects);
        assertContains("shop-bellwether-" + (replicas - 1) + " --voters " + voters + " ", objects);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=0                                | replicas
            replicaCount=3                            | replicaCount
            users.app.prefix=app                      | prefix
            backups.every=1h                          | to
            resources.limits.memory=null              | memory
            options.new=true                          | options.new
            recover.pod=shop-bellwether-0             | cluster
            tls.issuerRef.name=a,tls.existingSecret=b | only one
            settings.maxmemroy=1gb                    | maxmemroy
            settings.maxmemory=1Gi                    | maxmemory
            settings.redeliver-all=queue:             | redeliver-all
            backups.to=/b,backups.every=daily         | every
            options.zonee=a                           | zonee
            options.drain=2m                          | must be shorter
            resources.limits.memory=256Mi             | at least 512Mi
            users.admin.enabled=false                 | administrator
            ports.etcd=6401                           | already in use
            """)
    void wrongValuesAreRefused(String values, String message) {
        assertContains(message, HOST.refusal(TEMPLATE + "--set " + values));
    }

    @ParameterizedTest
    @ValueSource(strings = {"users.admin=null,options=null,resources.limits.memory=0.5Gi",
            "users.admin.enabled=false,users.ops.admin=true,options.drain=500ms",
            "options.drain=120,terminationGracePeriodSeconds=180,settings.maxmemory=4GB"})
    void unusualValuesAreAccepted(String values) {
        HOST.run(TEMPLATE + "--set " + values);
    }

    @Test
    void largeNumbersAndEmptyPrefixesReachTheNodes() {
        var objects = HOST.run(TEMPLATE
                + "-f - <<< 'settings: {maxmemory: 2000000000}\nusers: {app: {prefix: [\"\"]}}'");
        assertContains("maxmemory = \"2000000000\"", objects);
        assertContains("prefix = \"\"", objects);
    }

    @ParameterizedTest
    @CsvSource({"redeliver-all, yes", "redeliver-all, no", "history, on", "history, off",
            "allow-flushdb, yes", "allow-app-config, no"})
    void wordsThatYamlReadsAsBooleansReachTheNodes(String setting, String word) {
        assertContains("%s = \"%s\"".formatted(setting, word),
                HOST.run(TEMPLATE + "-f - <<< 'settings: {%s: %s}'".formatted(setting, word)));
    }

    @ParameterizedTest
    @CsvSource({"dropIn, drop-in = true", "options.resp-plain, BELLWETHER_RESP_PLAIN",
            "options.open-sentinel, BELLWETHER_OPEN_SENTINEL"})
    void optionsForRedisApplicationsAreOffByDefault(String value, String rendered) {
        assertFalse(HOST.run(TEMPLATE).contains(rendered));
        assertContains(rendered, HOST.run(TEMPLATE + "--set " + value + "=true"));
    }

    @Test
    void clientsCanPreferTheirZone() {
        assertFalse(HOST.run(TEMPLATE).contains("trafficDistribution"));
        assertContains("  type: ClusterIP\n  trafficDistribution: PreferClose\n",
                HOST.run(TEMPLATE + "--set service.trafficDistribution=PreferClose"));
    }

    @Test
    void aUserCanHaveASecondPassword() {
        assertContains("""
                    [user app]
                    password-file = "/secrets/app-password"
                    password-file = "/secrets/next"
                """, HOST.run(TEMPLATE + "--set users.app.secondPasswordKey=next") + "\n");
    }

    @ParameterizedTest
    @CsvSource({"replicas=5,false", "users.app.metrics=true,false", "image.tag=next,true"})
    void theHookKnowsWhichChangesRestartPods(String change, boolean restarts) {
        var checksum = HOST.run(TEMPLATE + "| grep bellwether/pod-template | cut -d '\"' -f 2");
        assertEquals(restarts, !HOST.run(TEMPLATE + "--set " + change)
                .contains("check-rollout shop-bellwether " + checksum));
    }

    @Test
    void networkPolicyWithoutClientsOpensNoClientPort() {
        var policy = TEMPLATE + "-s templates/network-policy.yaml --set networkPolicy.enabled=true";
        assertContains("6401", HOST.run(policy));
        assertFalse(HOST.run(policy + " --set-json networkPolicy.clients=[]").contains("6401"));
    }

    @Test
    void alertsAreValid_andConcernOnlyTheirRelease(@TempDir Path dir) throws IOException {
        assumeTrue(Terminal.has("promtool"), "not run: it needs promtool");
        var rules = HOST.run(TEMPLATE + "--set monitoring.prometheusRule=true"
                + " -s templates/monitoring.yaml | sed '1,/^spec:/d; s/^  //'");
        HOST.run("promtool check rules " + Files.writeString(dir.resolve("rules"), rules));
        var matcher = "{job=\"store/shop-bellwether\"";
        assertContains(" up" + matcher, rules);
        assertContains("bellwether_leader_known" + matcher, rules);
        assertContains("bellwether_events_total" + matcher + ",kind", rules);
    }
}
