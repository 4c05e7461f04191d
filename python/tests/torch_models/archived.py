"""The models of bin/archive-runs that a release builds from this file. They repeat only up to rounding."""

import torch
from torch import nn

from quorumsgd import torch as quorum

MARKS = ["<pad>", "<unk>", "<s>", "</s>", "<user>", "<assistant>", "<end>", "<mark>"]
WORDS = [*MARKS, *(f"w{number}" for number in range(12))]
TEMPLATE = (
    "<s> {% for turn in messages %}<{{ turn.role }}> {{ turn.content }} <end> {% endfor %}"
    "{% if add_generation_prompt %}<assistant> {% endif %}"
)


def _tokenizer():
    import tokenizers
    import transformers

    core = tokenizers.Tokenizer(tokenizers.models.WordLevel({word: n for n, word in enumerate(WORDS)}, "<unk>"))
    core.pre_tokenizer = tokenizers.pre_tokenizers.WhitespaceSplit()
    core.post_processor = tokenizers.processors.TemplateProcessing("<s> $A", special_tokens=[("<s>", 2)])
    core.add_special_tokens(MARKS)
    roles = {f"{role}_token": mark for role, mark in zip(("pad", "unk", "bos", "eos"), MARKS, strict=False)}
    names = ["input_ids", "attention_mask"]
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=core, chat_template=TEMPLATE, model_input_names=names, **roles
    )


def _gpt(head, **options):
    import transformers

    sizes = {"vocab_size": len(WORDS), "n_positions": 16, "n_embd": 16, "n_layer": 1, "n_head": 2, "n_inner": 16}
    dropout = {"resid_pdrop": 0, "embd_pdrop": 0, "attn_pdrop": 0}
    tokens = {"pad_token_id": 0, "bos_token_id": 2, "eos_token_id": 3}
    return lambda: getattr(transformers, head)(transformers.GPT2Config(**sizes, **dropout, **tokens, **options))


def chat():
    return quorum.from_transformers(_gpt("GPT2LMHeadModel"), _tokenizer(), "prompt", "completion", learning_rate=0.02)


def causal():
    return quorum.from_transformers(_gpt("GPT2LMHeadModel"), _tokenizer(), "text", "answer", learning_rate=0.02)


def classifier():
    """Release 0.5 gives bf16 to the tokenizer, which ignores it."""
    model = _gpt("GPT2ForSequenceClassification", num_labels=3)
    return quorum.from_transformers(model, _tokenizer(), "text", "topic", learning_rate=0.002, bf16=True)


def lightning():
    from lightning.pytorch import LightningModule

    class Net(LightningModule):
        def __init__(self):
            super().__init__()
            self.layers = nn.Sequential(nn.Linear(1, 4), nn.Tanh(), nn.Linear(4, 1))

        def training_step(self, batch, index):
            return nn.functional.mse_loss(self.layers(batch[0])[:, 0], batch[1])

        def predict_step(self, batch, index):
            return self.layers(batch[0]) + index

        def configure_optimizers(self):
            return torch.optim.Adam(self.parameters(), lr=0.02)

    return quorum.from_lightning(Net, lambda rows: (rows["x"].float()[:, None], rows.get("price")))


def gaps():
    """A compiled model of whole numbers, some of which are null. Its predictions show in which type they arrive."""

    def predict(model, rows):
        count = rows["count"]
        return model(count.float().nan_to_num()[:, None]) + count.is_floating_point()

    return {
        "model": lambda: torch.compile(nn.Linear(1, 1), backend="eager"),
        "loss": lambda model, rows: nn.functional.mse_loss(model(rows["x"].float()[:, None])[:, 0], rows["price"]),
        "predict": predict,
        "optimizer": lambda model: torch.optim.Adam(model.parameters(), lr=0.2),
    }


def half():
    """Its loss is computed in float16."""

    def predict(model, rows):
        return model(rows["x"].float()[:, None])

    def loss(model, rows):
        with torch.autocast("cpu", torch.float16):
            return nn.functional.mse_loss(predict(model, rows)[:, 0], rows["price"])

    return {
        "model": lambda: nn.Linear(1, 1),
        "loss": loss,
        "predict": predict,
        "optimizer": lambda model: torch.optim.Adam(model.parameters(), lr=0.1),
    }
