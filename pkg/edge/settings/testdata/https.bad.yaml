# A certificate's file that is not there, and an authority's that holds none.
node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, https: {listen: "8443", cert_file: nowhere.pem, key_file: nowhere.key}}
advertise_ca_file: token
origins: [http://127.0.0.1:8000]
