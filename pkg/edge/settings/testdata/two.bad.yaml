node: asia-1
---
region: asia
