access_log: true
gossip: {listen: 127.0.0.1:7946}
