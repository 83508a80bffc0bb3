title: Nothing else
location: {country: SG}
state: canary
