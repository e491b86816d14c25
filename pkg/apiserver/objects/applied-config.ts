import { DecodeError } from '../../api/decode/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { FieldValidation } from './request-options.ts';
import { yamlErrorText } from './decode.ts';
import { warn, type Exchange } from '../responses/exchange.ts';
import { parseYaml } from './parse-body.ts';
import type { Workload } from '../responses/slices.ts';
import type { Features } from '../../api/features/features.ts';

export interface AppliedConfig {
  readonly object: JsonObject;
  /** Repeated keys that the YAML parser found, one line each. */
  readonly strict: readonly string[];
}

const bodyName = (features: Features): string => (features.atLeast('1.37') ? 'patch' : 'YAML');

/** Parses the body of a server-side apply: YAML or JSON of any kind, validated later. Throws 400. */
export async function parseAppliedConfig(body: Buffer, load: Workload, features: Features): Promise<AppliedConfig> {
  let parsed: Awaited<ReturnType<typeof parseYaml>>;
  try {
    parsed = await parseYaml(body, load);
  } catch (err) {
    if (!(err instanceof DecodeError)) throw err;
    // From 1.37 on, upstream first converts the body for the audit log, unless it looks like JSON.
    if (features.atLeast('1.37') && !/^\s*\{/.test(body.toString('latin1', 0, 1024)))
      throw badRequest(`error encoding patch: ${err.message}`);
    throw badRequest(`error decoding ${bodyName(features)}: error converting YAML to JSON: ${err.message}`);
  }
  const object = parsed.value ?? {};
  if (!isJsonObject(object)) {
    const found = Array.isArray(object) ? 'array' : typeof object === 'boolean' ? 'bool' : typeof object;
    throw badRequest(
      `error decoding ${bodyName(features)}: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${found} into Go value of type map[string]interface {}`,
    );
  }
  return { object, strict: parsed.strict };
}

/** Reports duplicate keys by throwing 400. Call it after the apply, because apply errors are reported first. */
export function checkRepeatedKeys(
  exchange: Exchange,
  strict: readonly string[],
  validation: FieldValidation,
  features: Features,
): void {
  if (strict.length === 0) return;
  if (validation === 'Strict')
    throw badRequest(
      `error strict decoding ${bodyName(features)}: error converting YAML to JSON: ${yamlErrorText(strict)}`,
    );
  if (validation === 'Warn') for (const line of strict) warn(exchange, line);
}
