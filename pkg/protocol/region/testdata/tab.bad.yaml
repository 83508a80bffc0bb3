url: https://asia.ensembl.org
	location: {lat: 1, lon: 2}
