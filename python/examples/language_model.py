"""A character language model, trained with DiLoCo: python language_model.py TEXT.txt [EPOCHS]"""

import sys

import torch
from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch

CONTEXT, WIDTH, EPOCHS = 64, 96, float(sys.argv[2]) if len(sys.argv) > 2 else 4
files = SparkSession.builder.getOrCreate().read.format("binaryFile").load(sys.argv[1])
starts = files.selectExpr("content", f"explode(sequence(1, length - {CONTEXT}, {CONTEXT})) AS start")
windows = starts.selectExpr(f"substring(content, int(start), {CONTEXT + 1}) AS text")

class LanguageModel(nn.Module):
    def __init__(self):
        super().__init__()
        self.bytes, self.places = nn.Embedding(256, WIDTH), nn.Parameter(torch.randn(CONTEXT, WIDTH))
        layer = nn.TransformerEncoderLayer(WIDTH, 4, 4 * WIDTH, dropout=0, batch_first=True, norm_first=True)
        self.layers = nn.TransformerEncoder(layer, 2, nn.LayerNorm(WIDTH), enable_nested_tensor=False)
        self.head = nn.Linear(WIDTH, 256)
    def forward(self, tokens):
        mask = nn.Transformer.generate_square_subsequent_mask(tokens.shape[1], tokens.device)
        return self.head(self.layers(self.bytes(tokens) + self.places[: tokens.shape[1]], mask, is_causal=True))

def loss(model, rows):
    tokens = torch.tensor([list(text) for text in rows["text"]], device=rows.device)
    return nn.functional.cross_entropy(model(tokens[:, :-1]).flatten(0, 1), tokens[:, 1:].flatten())

trained = QuorumTorch(
    model=LanguageModel, loss=loss, optimizer=lambda model: torch.optim.AdamW(model.parameters(), 3e-3),
    algorithm="diloco", agents=2, coupling_period=32, batch_size=16, epochs=EPOCHS,
).fit(windows)
model, text = trained.module(), list(b"\n")
for _ in range(200):
    text.append(int(torch.multinomial((model(torch.tensor([text[-CONTEXT:]]))[0, -1] / 0.7).softmax(0), 1)))
print(f"validation loss {trained.summary['validation_loss']:.3f}", bytes(text).decode(errors="replace"))
