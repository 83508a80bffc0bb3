url: &u https://asia.ensembl.org
location: {lat: 1, lon: 2}
title: *u
<<: {state: retired}
