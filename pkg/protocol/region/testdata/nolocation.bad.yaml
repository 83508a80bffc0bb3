url: https://asia.ensembl.org
