"""Matrix factorisation of ratings with two id columns, such as MovieLens: python recommender.py RATINGS.csv [EPOCHS]"""

import sys

import torch
from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch

ratings = SparkSession.builder.getOrCreate().read.csv(sys.argv[1], header=True, inferSchema=True)
ratings = ratings.select("userId", "movieId", "rating")
(mean,) = ratings.selectExpr("avg(rating)").first()
train, test = ratings.randomSplit([0.9, 0.1], seed=1)

class Factors(nn.Module):
    def __init__(self, sizes, rank=32):
        super().__init__()
        self.users, self.movies = (nn.Embedding(sizes[name], 1 + rank) for name in ("userId", "movieId"))
        for table in self.parameters():
            nn.init.normal_(table, std=0.05)
    def forward(self, user, movie):  # the first number of each vector is its bias
        u, m = self.users(user), self.movies(movie)
        return mean + u[:, 0] + m[:, 0] + (u[:, 1:] * m[:, 1:]).sum(1), (u.square() + m.square()).sum(1)

def loss(model, rows):
    predicted, size = model(rows["userId"], rows["movieId"])
    return (predicted - rows["rating"]).square().mean() + 0.1 * model.training * size.mean()

trained = QuorumTorch(
    model=Factors, loss=loss, predict=lambda model, rows: model(rows["userId"], rows["movieId"])[0],
    optimizer=lambda model: torch.optim.Adam(model.parameters(), 5e-3),
    agents=2, batch_size=512, epochs=float(sys.argv[2]) if len(sys.argv) > 2 else 30,
    vocabularies=["userId", "movieId"], selection_keep="best", selection_patience=3,
).fit(train)
errors = "sqrt(avg(pow(prediction - rating, 2))) AS rmse", f"sqrt(avg(pow({mean} - rating, 2))) AS rmse_of_mean"
trained.transform(test).selectExpr(*errors).show()
