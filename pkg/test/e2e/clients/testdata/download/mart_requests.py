"""Sends the requests of pybiomart 0.2.0. That library asks only for what the mart has listed."""
from urllib.parse import urlencode
from urllib.request import urlopen
from xml.etree import ElementTree

DATASET = "mmusculus_gene_ensembl"


def get(**parameters):
    return urlopen("http://www.ensembl.org:80/biomart/martservice?" + urlencode(parameters)).read().decode()


mart = ElementTree.fromstring(get(type="registry")).find("MartURLLocation[@name='ENSEMBL_MART_ENSEMBL']")
assert DATASET in get(type="datasets", mart=mart.get("name")).split("\t")

configuration = ElementTree.fromstring(get(type="configuration", dataset=DATASET))
listed = {node.get("internalName") for node in configuration.iter("AttributeDescription")}

for names in ["external_gene_name", "hsapiens_homolog_associated_gene_name"], ["go_id", "namespace_1003"]:
    assert listed.issuperset(names), names

    attributes = "".join(f'<Attribute name="{name}" />' for name in names)
    table = get(query='<Query virtualSchemaName="default" formatter="TSV" header="1" uniqueRows="1" '
                f'datasetConfigVersion="0.6"><Dataset name="{DATASET}" interface="default">{attributes}'
                '<Filter name="link_ensembl_gene_id" value="ENSMUSG00000031392" /></Dataset></Query>')

    assert "Query ERROR" not in table, table
    print(*sorted(row for row in table.splitlines()[1:] if row.strip()), sep="\n")
