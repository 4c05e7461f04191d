package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PythonArgumentsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "hub_token=madeup",
                "password=one, \"madeup\"; three",
                "db_pass=madeup",
                "wandb_key=madeup0123456789madeup0123456789ab",
                "dsn=DSN=crm;UID=me;PWD=madeup",
                "source=jdbc:oracle:thin:me/madeup@db",
                "store=postgresql://me:madeup@db/features",
                "weights_path=https://example.org/w.pt?sig=madeup",
                "options={\"api_key\": \"madeup\"}",
                "login=hf_madeupmadeupmadeupmadeupmadeup"
            })
    void aSecretIsMaskedWholeWhereverItIsShown(String argument) {
        Configuration configuration = new Configuration(Map.of(Keys.PYTHON_ARGUMENTS, List.of(argument)));

        assertThat(PythonArguments.masked(List.of(argument))).containsExactly(argument.split("=", 2)[0] + "=*********");
        assertThat(Secrets.masked(configuration.render() + argument)).doesNotContain("madeup");
    }

    @Test
    void aPasswordMayBeANumber() {
        assertThat(PythonArguments.masked(List.of("db_password=12345"))).containsExactly("db_password=*********");
    }

    @Test
    void thePasswordOfAReaderIsMaskedWholeToo() {
        Configuration configuration =
                new Configuration(Map.of(Keys.DATA_OPTIONS, List.of("password=a&madeup; madeup")));

        assertThat(Secrets.masked(configuration.render()) + Secrets.masked(configuration.asMap()))
                .doesNotContain("madeup");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "width=256",
                "pad_token=[PAD]",
                "eos_token_id=151643",
                "token_dropout=0.1",
                "token=true",
                "image_token=<image>",
                "image_token_id=151655",
                "token_pooling=mean",
                "token_budget=100000",
                "token_column=words",
                "token_file=/run/secrets/hub",
                "tokenizer=bert-base-uncased",
                "weights=https://example.org/w.pt"
            })
    void whatOnlySoundsLikeOneIsSaved(String argument) {
        assertThat(PythonArguments.masked(List.of(argument))).containsExactly(argument);
    }
}
