schemas:
  Error:
    type: object
    description: The body of a failed request.
    required: [error]
    properties:
      error:
        type: string
        description: What went wrong, in words for a person.
