import { typeNameOf } from '../../api/codec/find-type.ts';
import { readJson } from '../../api/decode/json-text.ts';
import { applyJsonPatch } from '../../api/patch/json-patch.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Call } from '../command.ts';
import { Failure, rejectIf } from '../failure.ts';
import { text } from '../flags/flag.ts';
import { typedObject } from '../objects/manifests.ts';
import { asJson, fromJson, type KubeObject } from '../server/object.ts';

export const overrideFlags = { overrides: text(), 'override-type': text() };

/** Applies the --overrides patch to a generated Pod or Service. */
export function overridden(object: KubeObject, { flags }: Call): KubeObject {
  const [overrides, type] = [flags.text('overrides', ''), flags.text('override-type', 'merge')];
  if (overrides === '') return object;
  rejectIf([!['json', 'merge', 'strategic'].includes(type), `invalid override type: ${type}`]);
  try {
    const [before, patch] = [asJson(object), readJson(overrides)];
    const after = fromJson(
      type === 'strategic'
        ? applyStrategicMergePatch(before, patch, typeNameOf('', 'v1', object.kind) ?? '')
        : (type === 'json' ? applyJsonPatch : applyMergePatch)(before, patch),
    );
    return typedObject(after) ?? after;
  } catch (cause) {
    const isSyntax = cause instanceof SyntaxError;
    const reason = !isSyntax
      ? errorMessage(cause)
      : type === 'strategic'
        ? 'invalid JSON document'
        : 'Invalid JSON Patch';
    throw new Failure(`error: ${reason}`, 1, { cause });
  }
}
