import { JsonPathSyntaxError } from '../../api/jsonpath/parse.ts';
import { type JsonPathTemplate, relaxedPath } from '../../api/jsonpath/template.ts';
import { Failure } from '../failure.ts';

/** Parses the JSONPath in a flag's value, whose braces are optional. Throws Failure. */
export function pathOfFlag(text: string): JsonPathTemplate {
  try {
    return relaxedPath(text);
  } catch (err) {
    if (err instanceof JsonPathSyntaxError) throw new Failure(`error: ${err.message}`);
    throw err;
  }
}
