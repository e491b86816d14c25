/** Validation of the CEL expressions that select devices. */
import { compile } from '../../../cel/compile.ts';
import { CelError } from '../../../cel/errors.ts';
import { typeName } from '../../../cel/types.ts';
import type { Program } from '../../../cel/program.ts';
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import { isAtLeast, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { FieldError } from '../../behavior.ts';
import { stringAt } from '../../columns.ts';
import { deviceEnvironment, selectorCostMax } from '../../devices/device-selection.ts';
import type { Features } from '../../features/features.ts';
import { forbidden, invalid, required, tooLong, tooMany } from '../../field-errors.ts';

const selectorsMax = 32;
const expressionBytesMax = 10 * 1024;
/** Validates the selectors of a class or a request; `field` is the path of the list. */
export function selectorErrors(
  selectors: JsonValue | undefined,
  field: string,
  features: Features,
): readonly FieldError[] {
  const list = (selectors ?? []) as readonly JsonObject[];
  if (list.length > selectorsMax) return [tooMany(field, list.length, selectorsMax)];
  return list.flatMap((selector, index) =>
    selector['cel'] === undefined
      ? [required(`${field}[${String(index)}].cel`)]
      : expressionErrors(
          stringAt(selector, 'cel', 'expression'),
          `${field}[${String(index)}].cel.expression`,
          features,
        ),
  );
}

/** Returns the version whose functions a new expression can call. List attributes need `includes` of 1.37. */
function libraryVersionOf(features: Features): KubernetesVersion {
  const version = features.minCompatibilityVersion ?? features.version;
  return features.enabled('DRAListTypeAttributes') && !isAtLeast(version, '1.37') ? '1.37' : version;
}

function expressionErrors(expression: string, field: string, features: Features): readonly FieldError[] {
  if (Buffer.byteLength(expression) > expressionBytesMax) return [tooLong(field, expressionBytesMax)];
  let program: Program;
  try {
    program = compile(expression, { ...deviceEnvironment(), libraryVersion: () => libraryVersionOf(features) });
  } catch (err) {
    if (!(err instanceof CelError)) throw err;
    return [invalid(field, expression, `compilation failed: ${err.message}`)];
  }
  const { resultType } = program;
  if (resultType.kind !== 'bool' && resultType.kind !== 'dyn')
    return [invalid(field, expression, `must evaluate to bool or the unknown type, not ${typeName(resultType)}`)];
  const cost = program.estimateCost(features.version).max;
  return cost > selectorCostMax ? [forbidden(field, 'too complex, exceeds cost limit')] : [];
}
