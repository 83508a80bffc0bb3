schemas:
  Error:
    type: object
    description: The body of a failed request.
    required: [error]
    properties:
      error:
        type: string
        description: What went wrong, in words for a person. It may end with a command for the server's operator.
      message:
        type: string
        description: The first sentence of error, if the rest is advice for the server's operator.
