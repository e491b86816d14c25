import type { ApiObject } from '../../../client/resource.ts';

export interface ParameterKind {
  readonly apiVersion: string;
  readonly kind: string;
}

interface PolicyOrBinding extends ApiObject {
  readonly spec?: { readonly paramKind?: ParameterKind; readonly policyName?: string };
}

/** Returns the bindings of admission policies that read parameters, each with the kind of its parameters. */
export function parameterizedBindings(objects: readonly PolicyOrBinding[]): ReadonlyMap<ApiObject, ParameterKind> {
  const kinds = new Map(
    objects
      .filter(({ kind }) => /^(?:Mutating|Validating)AdmissionPolicy$/.test(kind))
      .map(({ kind, metadata, spec }) => [`${kind}Binding/${metadata.name}`, spec?.paramKind]),
  );
  return new Map(
    objects.flatMap((object) => {
      const parameterKind = kinds.get(`${object.kind}/${object.spec?.policyName}`);
      return parameterKind === undefined ? [] : [[object, parameterKind]];
    }),
  );
}
