# One file per region; the file's name is the region's name.
# Every edge reloads this folder when it changes. If any file has an error, the
# edge reports its position and keeps the previous regions.
# Run edge check before you copy a change here.
title: Europe (Hinxton)

# The region's public URL, used in redirects. The hostname must be unique.
# Ensembl's hostname is an example. Write your own.
url: https://europe.ensembl.org

# The servers' location. Each client gets the region with the shortest expected
# round trip; edge regions countries lists them.
location: {lat: 52.0797, lon: 0.1863, country: GB}
