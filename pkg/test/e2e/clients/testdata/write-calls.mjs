// Prints a TypeScript program that calls every operation of an OpenAPI file with its example.
// The examples become literals, so the compiler checks each against the generated types.
import { readFileSync } from 'node:fs'

const { paths } = JSON.parse(readFileSync(process.argv[2]))

console.log(`import createClient from 'openapi-fetch'
import type { paths } from './api.js'

declare const process: { argv: string[] }
const api = createClient<paths>({ baseUrl: process.argv[2] })

// An operation must succeed and return something. A beacon reports its errors with status 200.
function report (id: string, result: { response: Response, data?: unknown, error?: unknown }) {
  const text = JSON.stringify(result.data ?? result.error)
  const failed = result.response.status !== 200 || /^(""|\\[\\]|\\{\\}|null)$|"errorCode"/.test(text)
  console.log(id, failed ? result.response.status + ' ' + text : 'ok')
}
`)

for (const [path, item] of Object.entries(paths)) {
  for (const [method, operation] of Object.entries(item)) {
    const call = `api.${method.toUpperCase()}('${path}', ${JSON.stringify(optionsOf(operation))})`
    console.log(`report('${operation.operationId}', await ${call})`)
  }
}

function optionsOf (operation) {
  const params = {}
  for (const parameter of operation.parameters.filter(p => p.examples)) {
    params[parameter.in] ??= {}
    params[parameter.in][parameter.name] = parameter.examples[1].value
  }

  const formats = operation.responses[200].content
  const format = params.query?.['content-type'] ?? 'application/json'
  const isJSON = format === 'application/json' && format in formats

  return {
    params,
    body: operation.requestBody?.content['application/json'].example,
    parseAs: isJSON ? 'json' : 'text'
  }
}
