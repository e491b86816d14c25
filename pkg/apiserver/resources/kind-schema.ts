import { orderFields } from '../../api/codec/canonical.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { perFeatures, type Features } from '../../api/features/features.ts';
import { shapeOfType, type Shape } from '../../api/apply/schema.ts';
import { canonicalObject, decodeTyped, type Decoded, type DecodeOptions } from '../../api/decode/decode.ts';
import { checkTemplateGeneration } from '../../api/kinds/apps/daemon-set.ts';
import type { EmptyField } from '../../api/decode/empty-fields.ts';
import type { ParsedJson } from '../../api/decode/json-text.ts';
import type { JsonObject } from '../../base/json.ts';

/**
 * The schema of one kind in one version, for decoding, encoding and merging: built from the generated tables for a
 * built-in kind, from the CustomResourceDefinition for a custom one.
 */
export interface KindSchema {
  /** Throws DecodeError. */
  decode(parsed: ParsedJson, options?: DecodeOptions): Decoded;
  /** Returns the object in the form that is stored and sent. */
  canonical(object: JsonObject): JsonObject;
  readonly shape: Shape;
  /** The type in the tables that strategic merge patches use; absent: the kind does not support them. */
  readonly typeName?: string;
  /** The Kubernetes version of a built-in kind's schema. */
  readonly kubernetesVersion?: KubernetesVersion;
}

const schemasOf = perFeatures(() => new Map<string, KindSchema>());

/** Returns the schema of a type in the generated tables. */
export function builtInSchema(typeName: string, features: Features): KindSchema {
  const schemas = schemasOf(features);
  const known = schemas.get(typeName);
  if (known !== undefined) return known;
  let shape: Shape | undefined;
  const schema: KindSchema = {
    typeName,
    kubernetesVersion: features.version,
    decode: (parsed, options) => {
      const decoded = decodeTyped(typeName, parsed, features, options);
      if (typeName.endsWith('.DaemonSet')) checkTemplateGeneration(decoded.object);
      return decoded;
    },
    canonical: (object) => canonicalObject(typeName, object, features),
    get shape() {
      return (shape ??= shapeOfType(typeName, features.version));
    },
  };
  schemas.set(typeName, schema);
  return schema;
}

/** Returns the canonical object without the empty lists that decoding keeps for validation, as upstream encodes it. */
export function asEncoded(schema: KindSchema, object: JsonObject, empty: readonly EmptyField[] = []): JsonObject {
  const canonical = schema.canonical(object);
  return schema.typeName === undefined || empty.length === 0 ? canonical : orderFields(schema.typeName, canonical);
}
