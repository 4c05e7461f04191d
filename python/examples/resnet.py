"""A torchvision ResNet on small images in DIR/{train,test}/CLASS/, such as CIFAR-10: python resnet.py DIR [EPOCHS]"""

import io
import sys

import torch
from PIL import Image
from pyspark.sql import SparkSession
from torchvision import models, transforms

from quorumsgd import QuorumTorch

spark, epochs = SparkSession.builder.getOrCreate(), float(sys.argv[2]) if len(sys.argv) > 2 else 20
files = spark.read.load(sys.argv[1], format="binaryFile", recursiveFileLookup=True)
files = files.selectExpr("content", "split_part(path, '/', -2) AS name", "split_part(path, '/', -3) AS part")
classes = sorted(row.name for row in files.select("name").distinct().collect())
images = files.join(spark.createDataFrame(enumerate(classes), "label int, name string"), "name")

plain = transforms.Compose([transforms.Resize((32, 32)), transforms.ToTensor(), transforms.Normalize(0.5, 0.25)])
augmented = transforms.Compose([transforms.RandomHorizontalFlip(), plain, transforms.RandomCrop(32, padding=2)])

def prepare(rows):
    transform = augmented if rows.training else plain
    pixels = [transform(Image.open(io.BytesIO(content)).convert("RGB")) for content in rows["content"]]
    return {"pixels": torch.stack(pixels)}

trained = QuorumTorch(
    model=lambda: models.resnet18(num_classes=len(classes)), prepare=prepare,
    predict=lambda model, rows: model(rows["pixels"]),
    loss=lambda model, rows: torch.nn.functional.cross_entropy(model(rows["pixels"]), rows["label"]),
    optimizer=lambda model: torch.optim.SGD(model.parameters(), 0.02, momentum=0.9, weight_decay=5e-4),
    agents=2, batch_size=64, epochs=epochs, learning_rate_schedule="cosine", learning_rate_over_epochs=epochs,
    input_cols=["content"], validation_fraction=0.02, probe_every_epochs=0,
).fit(images.filter("part = 'train'"))
scored = trained.transform(images.filter("part = 'test'"))
scored.selectExpr("avg(int(prediction[label] = array_max(prediction))) AS accuracy").show()
