#!/usr/bin/python3
"""Writes the workbooks of this folder. It needs openpyxl, XlsxWriter and LibreOffice.

Their second sheet must read as cases.csv.
"""
import os
import subprocess
import tempfile
import shutil
from datetime import datetime

import openpyxl
import xlsxwriter

ABOUT = "SECRET study"

# A pair is a value with its format.
ROWS = [
    ["SECRET cases"],
    [],
    ["Gene", "Chr", "Pos", "Ref", "Alt", "GT", "Seen", "Share", "Note"],
    ["BRAF", 7, (43810, "0.00E+00"), "C", "A", "1/1", (datetime(2024, 2, 29), "dd\\.mm\\.yyyy"), (0.07, "0%"),
     'SECRET <b>&amp; "Zoë",\n患者'],
    [(datetime(2020, 9, 2), "d-mmm"), 7, (43810, "#,##0"), "C", "T", "0|1",
     (datetime(2024, 3, 1, 14, 5), "yyyy-mm-dd h:mm AM/PM"), (-1.23456789e-12, "0.00"), " SECRET "],
    [],
    [(datetime(2020, 3, 1), "mmmm d, yyyy"), 7, 43810, "C", "G", "1/2", None, True],
    ["BRCA2", 7, "none", "C", "A", "./.", (1.5, "[h]:mm:ss"), (3, '0 "days"'), "+SECRET"],
]
CELLS = [(row, column, *(cell if isinstance(cell, tuple) else (cell, "General")))
         for row, cells in enumerate(ROWS) for column, cell in enumerate(cells) if cell is not None]

os.chdir(os.path.dirname(os.path.abspath(__file__)))

book = openpyxl.Workbook()
book.active.title = "About"
book.active["A1"] = ABOUT
sheet = book.create_sheet("Cases & <controls>")
for row, column, value, code in CELLS:
    sheet.cell(row + 1, column + 1, value).number_format = code
book.save("openpyxl.xlsx")

# With these options, the strings stand in their cells, and the dates count from 1904.
with xlsxwriter.Workbook("xlsxwriter.xlsx", {"constant_memory": True, "date_1904": True}) as book:
    book.add_worksheet("About").write(0, 0, ABOUT)
    book.add_worksheet("Hidden").hide()
    sheet = book.add_worksheet("Cases & <controls>")
    for row, column, value, code in CELLS:
        sheet.write(row, column, value, book.add_format({"num_format": code}))

with tempfile.TemporaryDirectory() as folder:
    subprocess.run(["soffice", "--headless", "--convert-to", "xlsx", "--outdir", folder, "openpyxl.xlsx"], check=True)
    shutil.copy(folder + "/openpyxl.xlsx", "libreoffice.xlsx")
