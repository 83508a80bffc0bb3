node: asia-1
cache:
	memory: 1MiB
