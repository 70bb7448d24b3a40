"""Writes 100 product reviews to reviews.csv."""

import csv
import itertools

PRODUCTS = ["kettle", "lamp", "radio", "tent", "watch"]
COLOURS = ["black", "blue", "green", "red", "white"]
VERDICTS = ["is great", "works well", "arrived broken", "came on Monday"]

with open("reviews.csv", "w", newline="") as file:
    table = csv.writer(file, lineterminator="\n")
    table.writerow(["id", "text"])
    for number, words in enumerate(itertools.product(COLOURS, PRODUCTS, VERDICTS), start=1):
        table.writerow([number, "The " + " ".join(words)])
