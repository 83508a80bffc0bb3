node: asia-1
node: asia-2
