# Looks up each ID of its input without a retry, and prints the region that answered.
import json
import ssl
import sys
import urllib.request

context = ssl.create_default_context()

for line in sys.stdin:
    gene = line.strip()
    url = f"https://rest.ensembl.org/lookup/id/{gene}?content-type=application/json"
    with urllib.request.urlopen(url, context=context) as answer:
        assert json.load(answer)["id"] == gene
        print(answer.headers["Mirror-Region"], flush=True)
