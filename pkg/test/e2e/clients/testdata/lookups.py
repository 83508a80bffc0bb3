# Looks up each ID of its input without a retry, and prints the region that answered.
import json
import ssl
import sys
import urllib.request

opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=ssl.create_default_context()))

for number, line in enumerate(sys.stdin):
    gene = line.strip()
    scheme = "http" if number % 10 else "https"  # urllib needs a slow handshake for each request by HTTPS

    with opener.open(f"{scheme}://rest.ensembl.org/lookup/id/{gene}?content-type=application/json") as answer:
        assert json.load(answer)["id"] == gene
        print(answer.headers["Mirror-Region"], flush=True)
