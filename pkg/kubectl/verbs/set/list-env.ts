import type { Container, EnvVarSource } from '../../../generated/types/core-v1.ts';
import { fromBase64 } from '../../base64.ts';
import type { Call } from '../../command.ts';
import { fieldsOf, resourceFieldValue } from '../../describe/environment.ts';
import { Failure, isExpected, plainMessage } from '../../failure.ts';
import { type KubeObject, objectName } from '../../server/object.ts';
import { pathOf } from '../../server/server.ts';

function sourceText({ configMapKeyRef, secretKeyRef, fieldRef, resourceFieldRef }: EnvVarSource): string {
  if (configMapKeyRef) return `configmap ${configMapKeyRef.name}, key ${configMapKeyRef.key}`;
  if (secretKeyRef) return `secret ${secretKeyRef.name}, key ${secretKeyRef.key}`;
  if (fieldRef) return `field path ${fieldRef.fieldPath}`;
  const owner = resourceFieldRef?.containerName === undefined ? '' : `${resourceFieldRef.containerName}/`;
  return resourceFieldRef ? `resource field ${owner}${resourceFieldRef.resource}` : 'invalid valueFrom';
}

async function resolve(call: Call, object: KubeObject, container: Container, source: EnvVarSource): Promise<string> {
  const { server, namespace } = call;
  const { secretKeyRef, configMapKeyRef, fieldRef, resourceFieldRef } = source;
  if (resourceFieldRef) return resourceFieldValue(container, resourceFieldRef);
  if (fieldRef) {
    const { fieldPath } = fieldRef;
    if (/^metadata\.(name|namespace|uid|(labels|annotations)(\['.+'\])?)$/.test(fieldPath))
      return fieldsOf(object)(fieldPath);
    throw new Failure(`error: unsupported fieldPath: ${fieldPath}`);
  }
  const reference = secretKeyRef ?? configMapKeyRef;
  if (reference === undefined) throw new Failure('error: invalid valueFrom');
  const { name = '', key } = reference;
  const kind = await server.kind(secretKeyRef ? 'secrets' : 'configmaps');
  const { data = {} } = await server.json<{ data?: Record<string, string> }>('GET', pathOf({ kind, namespace, name }));
  const value = Object.hasOwn(data, key) ? data[key] : undefined;
  if (value === undefined)
    throw new Failure(`error: key ${key} not found in ${secretKeyRef ? 'secret' : 'config map'} ${name}`);
  return secretKeyRef ? new TextDecoder().decode(fromBase64(value)) : value;
}

/** Prints the variables of one container. As in upstream, a reference that cannot be resolved is not a failure. */
export async function listEnv(call: Call, object: KubeObject, container: Container): Promise<void> {
  const { terminal, flags } = call;
  const namesByError = new Map<string, readonly string[]>();
  terminal.out(`# ${object.kind} ${objectName(object)}, container ${container.name}\n`);
  for (const { name, value = '', valueFrom } of container.env ?? []) {
    let line = valueFrom ? `# ${name} from ${sourceText(valueFrom)}` : `${name}=${value}`;
    try {
      if (valueFrom && flags.on('resolve')) line = `${name}=${await resolve(call, object, container, valueFrom)}`;
    } catch (err) {
      if (!isExpected(err)) throw err;
      namesByError.set(plainMessage(err), [...(namesByError.get(plainMessage(err)) ?? []), name]);
    }
    terminal.out(`${line}\n`);
  }
  const errors = [...namesByError].map(
    ([why, names]) => `error retrieving reference for ${names.toSorted().join(', ')}: ${why}\n`,
  );
  for (const error of errors.sort()) terminal.err(error);
}
