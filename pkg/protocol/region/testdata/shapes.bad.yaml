title: [a, b]
url: {host: asia.ensembl.org}
location: 1.35, 103.8
serves: [AS]
avoid: {countries: FR, asns: [[1]], networks: [~]}
capacity: {soft_rps: many, hard_rps: -1}
parent: [europe]
share: 5%
title: twice
