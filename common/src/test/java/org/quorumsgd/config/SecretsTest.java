package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "spark.hadoop.fs.s3a.secret.key",
                "fs.s3a.access.key",
                "AWS_SESSION_TOKEN",
                "AWS_ACCESS_KEY_ID",
                "db.password",
                "hadoop.security.credential.provider.path"
            })
    void keysOfSecretsAreKnown(String key) {
        assertThat(Secrets.isSecretKey(key)).isTrue();
        assertThat(Secrets.masked(key + "=hunter2 rest")).isEqualTo(key + "=********* rest");
    }

    @Test
    void noKeyOfTheConfigurationLooksLikeASecret() {
        assertThat(Keys.all()).noneMatch(key -> Secrets.isSecretKey(key.name()));
        String text = Configuration.defaults().render();
        assertThat(Secrets.masked(text)).isEqualTo(text);
    }

    /** Each line: the text, and as it is printed; the secret is always hunter2 or begins so. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "s3a://AKIA:hunter2@bucket/a | s3a://*********@bucket/a",
                "Invalid data path: s3a://AKIA:hunt:er2@bucket/a (expected) | Invalid data path: s3a://*********@bucket/a (expected)",
                "jdbc:x://token@host | jdbc:x://*********@host",
                "s3a://AKIA:hunter2/with/slashes@bucket/a | s3a://*********@bucket/a",
                "ftp://me:hunter2@home@host/a | ftp://*********@host/a",
                "redis://:hunter2@host | redis://*********@host",
                "https://x.org/?api_key=hunter2&n=1 | https://x.org/?api_key=*********&n=1",
                "apikey=hunter2 | apikey=*********",
                "X-API-Key: hunter2 | X-API-Key: *********",
                "Authorization: Bearer hunter2 | Authorization: Bearer *********",
                "curl -H 'Authorization: Basic hunter2' x.org | curl -H 'Authorization: Basic *********' x.org",
                "\"authorization\": \"hunter2\" | \"authorization\": \"*********\"",
                "sent bearer hunter2.hunter2 | sent bearer *********",
                "curl -u me:hunter2 x.org | curl -u me:********* x.org",
                "https://a.blob.core.windows.net/c?sv=2024&sig=hunter2%3D | https://a.blob.core.windows.net/c?sv=2024&sig=*********",
                "https://b.s3/k?X-Amz-Credential=hunter2&X-Amz-Signature=hunter2 | https://b.s3/k?X-Amz-Credential=*********&X-Amz-Signature=*********",
                "AccountName=a;AccountKey=hunter2/+==;EndpointSuffix=x | AccountName=a;AccountKey=*********;EndpointSuffix=x",
                "SharedAccessKey=hunter2= | SharedAccessKey=*********",
                "fs.azure.account.key.a.dfs.core.windows.net = hunter2 | fs.azure.account.key.a.dfs.core.windows.net = *********",
                "password: hunter2 | password: *********",
                "{\"sessionToken\":\"hunter2\"} | {\"sessionToken\":\"*********\"}",
                "x-auth-token: hunter2 | x-auth-token: *********",
                "invalid token: hunter2hunter2hunter2 | invalid token: *********"
            })
    void secretsAreMasked(String text, String masked) {
        assertThat(Secrets.masked(text)).isEqualTo(masked).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3a://bucket/a@b",
                "hdfs://name:8020/x",
                "hdfs://name:8020/x@y",
                "abfss://images@account.dfs.core.windows.net/digits",
                "Invalid Spark URL: spark://HeartbeatReceiver@my_laptop:40404",
                "expecting a value but got wrong token: 'end of file'",
                "Unrecognized token 'abc': was expecting (JSON String, Number)",
                "Unexpected token: END_OBJECT",
                "WARN HadoopDelegationTokenManager: Scheduling renewal",
                "org.apache.hadoop.security.token.SecretManager$InvalidToken: expired",
                "javax.security.auth.login.CredentialException: no ticket",
                "max_tokens=512, tokenizer=bpe",
                "sigma = 0.1, design=2, signal=3",
                "PWD=/home/me",
                "Invalid data.label-column: secret (expected one of the columns: token, label)",
                "/data/token=abc/part-0.parquet",
                "hadoop.security.authorization = true",
                "a secret is kept: see the manual"
            })
    void whatIsNoSecretStays(String text) {
        assertThat(Secrets.masked(text)).isEqualTo(text);
    }

    /** Of a file of text that was cut up, the manifest keeps the hash. */
    @Test
    void aPathIsNoKey() {
        Map<String, String> hashes = Map.of("file:/data/token/train.parquet", "0a1b");
        assertThat(Secrets.masked(hashes)).isEqualTo(hashes);
    }

    @Test
    void mapsAreMaskedInNamesAndValuesAtEveryDepth() {
        Map<String, Object> values = Map.of(
                "a", Map.of("api-token", "hunter2", "n", 1), "s3a://k:hunter2@b/f", List.of("s3a://k:hunter2@b", 2));
        assertThat(Secrets.masked(values))
                .isEqualTo(Map.of(
                        "a",
                        Map.of("api-token", Secrets.MASK, "n", 1),
                        "s3a://*********@b/f",
                        List.of("s3a://*********@b", 2)));
    }

    @Tag("slow")
    @Test
    void maskingTakesTimeThatGrowsWithTheTextNotWithItsSquare() {
        for (String repeated : List.of(
                "a.", "secret", "://", "secret=", "'", "token:", "://a:b", "bearer ", "authorization: ", " -u a:")) {
            // With a blank, or some would not be searched at all.
            String text = repeated.repeat(300_000 / repeated.length()) + " ";
            assertTimeoutPreemptively(Duration.ofSeconds(15), () -> Secrets.masked(text));
        }
    }
}
