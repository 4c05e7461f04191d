"""`python archived_tables.py NAME...` writes these tables of bin/archive-runs beside its rows.csv."""

import json
import sys
import zipfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq

ROWS = pd.read_csv("rows.csv").head(200)
SHEETS = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
PACKAGE = "http://schemas.openxmlformats.org/package/2006"


def lines(name: str, rows: Iterable[dict[str, Any]]) -> None:
    Path(name).write_text("".join(json.dumps(row) + "\n" for row in rows))


def workbook() -> None:
    """Durations, and categories with an escaped character."""

    def text(value: str) -> str:
        return f'<c t="inlineStr"><is><t>{value}</t></is></c>'

    cells = [[text(name) for name in ("x", "lasted", "group", "kind")]]
    for row in ROWS.itertuples():
        lasted, group = f'<c s="1"><v>{row.price / 4}</v></c>', text(f"a_x0042_{int(row.price) % 5}")
        cells.append([f"<c><v>{row.x}</v></c>", lasted, group, text(row.kind)])
    sheet = "".join(
        f'<row r="{n}">' + "".join(f'<c r="{"ABCD"[i]}{n}"{cell[2:]}' for i, cell in enumerate(row)) + "</row>"
        for n, row in enumerate(cells, 1)
    )
    kinds = {"workbook": "sheet.main", "styles": "styles", "sheet": "worksheet"}
    prefix = "application/vnd.openxmlformats-officedocument.spreadsheetml"
    types = "".join(
        f'<Override PartName="/xl/{n}.xml" ContentType="{prefix}.{kind}+xml"/>' for n, kind in kinds.items()
    )
    parts = {
        "[Content_Types].xml": f'<Types xmlns="{PACKAGE}/content-types">{types}</Types>',
        "xl/workbook.xml": f'<workbook xmlns="{SHEETS}" xmlns:r="{OFFICE}">'
        '<sheets><sheet name="rows" sheetId="1" r:id="s"/></sheets></workbook>',
        "xl/_rels/workbook.xml.rels": f'<Relationships xmlns="{PACKAGE}/relationships">'
        f'<Relationship Id="s" Type="{OFFICE}/worksheet" Target="sheet.xml"/></Relationships>',
        "xl/styles.xml": f'<styleSheet xmlns="{SHEETS}"><numFmts><numFmt numFmtId="164" formatCode="[h]:mm"/></numFmts>'
        '<cellXfs><xf numFmtId="0"/><xf numFmtId="164"/></cellXfs></styleSheet>',
        "xl/sheet.xml": f'<worksheet xmlns="{SHEETS}"><sheetData>{sheet}</sheetData></worksheet>',
    }
    with zipfile.ZipFile("workbook.xlsx", "w") as book:
        for name, content in parts.items():
            book.writestr(name, content)


def shapes() -> None:
    """A field that is a text in some rows, and a list or an object in others."""
    tags = ["plain", ["a", "b"], {"key": 1}]
    lines("shapes.json", ({"x": row.x, "tag": tags[int(row.price) % 3], "kind": row.kind} for row in ROWS.itertuples()))


def times() -> None:
    """Times in nanoseconds, alone and in a list."""
    nanos, kind = [int(1.7e18 + 1e16 * price) for price in ROWS.price], pa.timestamp("ns", "UTC")
    at, visits = pa.array(nanos, kind), pa.array([[each, each] for each in nanos], pa.list_(kind))
    pq.write_table(pa.table({"x": ROWS.x, "at": at, "visits": visits, "kind": ROWS.kind}), "times.parquet")


def digits() -> None:
    """Ids beyond 2^53, which are texts in training. New rows have them signed in one file and unsigned in another."""
    texts = [str(2**60 + 1001 * int(price)) if price > 6 else "guest" for price in ROWS.price]
    pq.write_table(pa.table({"x": ROWS.x, "id": texts, "kind": ROWS.kind}), "digits.parquet")
    Path("digits").mkdir()
    for name, rows, kind in (("signed", ROWS[:120], pa.int64()), ("unsigned", ROWS[120:], pa.uint64())):
        ids = pa.array([2**60 + 1001 * int(price) for price in rows.price], kind)
        pq.write_table(pa.table({"x": rows.x, "id": ids, "kind": rows.kind}), f"digits/{name}.parquet")


def collection() -> None:
    """GeoJSON in one line, which has the table's columns beside its features and in them."""
    first, *others = ROWS.head(4).to_dict("records")
    lines("collection.json", [{"type": "FeatureCollection", **first, "features": others}])


def gaps() -> None:
    count = [None if row % 3 else row % 7 for row in range(len(ROWS))]
    lines("gaps.json", ({"x": x, "count": n, "price": y} for x, n, y in zip(ROWS.x, count, ROWS.price, strict=True)))


def texts() -> None:
    """The last word of a text decides its answer, which has a special token. The new texts are odd ones."""

    def row(number: int, length: int, start: str = "") -> dict[str, Any]:
        words = [f"w{(number * 7 + place * place) % 9}" for place in range(length)]
        topic = int(words[-1][1:]) % 3
        text, answer = start + " ".join(words), f"w{9 + topic} <mark> w{9 + length % 3}"
        prompt, completion = [{"role": "user", "content": text}], [{"role": "assistant", "content": answer}]
        return {"x": number, "text": text, "topic": topic, "answer": answer, "prompt": prompt, "completion": completion}

    lines("texts.json", (row(number, 1 + number % 5) for number in range(200)))
    lines("new.json", (row(number, 1 + number % 4, "<s> " * (number % 3 == 0)) for number in range(12)))
    lines("long.json", (row(number, (2, 3, 12, 13, 20)[number % 5], "<s> " * (number % 2)) for number in range(20)))


if __name__ == "__main__":
    for table in sys.argv[1:]:
        globals()[table]()
