import sys

from pyensemblrest import EnsemblRest, EnsemblRestError

ensembl = EnsemblRest(base_url=sys.argv[1])

gene = ensembl.getLookupById(id="ENSG00000157764", expand=1)
print("gene", gene["description"], len(gene["Transcript"]))
print("symbol", ensembl.getLookupBySymbol(species="homo_sapiens", symbol="BRCA2")["description"])

batch = ensembl.getLookupByMultipleIds(ids=["ENSG00000157764", "ENSG00000000000"])
print("batch", batch["ENSG00000157764"]["description"], batch["ENSG00000000000"])

print("overlap", ensembl.getOverlapByRegion(species="human", region="7:41000-57000", feature="gene")[0]["description"])
print("release", ensembl.getInfoData()["releases"])

vep = ensembl.getVariantConsequencesByMultipleRegions(species="human", variants=["7 55304 rs56116432 A G . . ."])
print("vep", vep[0]["most_severe_consequence"])

fasta = ensembl.getSequenceById(id="ENST00000288602", type="protein", content_type="text/x-fasta")
print("protein", fasta.split()[0])

try:
    ensembl.getLookupById(id="ENSG00000000000")
except EnsemblRestError as error:
    print("error", error.error_code, "ID 'ENSG00000000000' not found" in str(error))
