import type { Call, Command } from '../../command.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { withSavedTypedConfig } from '../../changes/last-applied.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { createObject, validationOf } from '../../changes/write-requests.ts';
import { Failure, StatusError, usageFailure } from '../../failure.ts';
import { printFlags, validateFlags, writeFlags } from '../../flags/flag-sets.ts';
import { type FlagTable, on } from '../../flags/flag.ts';
import type { KubeObject } from '../../server/object.ts';

/** A generated object without a namespace. Its fields are in the order in which upstream prints them. */
export interface Draft {
  readonly kind: string;
  readonly apiVersion: string;
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly [field: string]: unknown;
}

export interface Generator {
  readonly summary: string;
  readonly usage: string;
  readonly aliases?: readonly string[];
  readonly flags: FlagTable;
  /** The names of required flags. */
  readonly required?: readonly string[];
  /** Upstream accepts --save-config for this command, but does not use it. */
  readonly ignoresSaveConfig?: boolean;
  readonly isClusterScoped?: boolean;
  /** A prefix for server errors, such as "failed to create job:". */
  readonly failure?: string;
  draft(call: Call, name: string): Promise<Draft> | Draft;
}

/** Returns a `create` subcommand that builds an object from flags. */
export function generatorCommand(generator: Generator): Command {
  const { summary, usage, aliases = [], flags, required = [] } = generator;
  return {
    summary,
    usage,
    aliases,
    required,
    writes: true,
    takesCommand: true,
    flags: { ...printFlags, ...writeFlags, ...validateFlags, 'save-config': on(), ...flags },
    run: (call) => generate(call, generator),
  };
}

/** Returns the single NAME argument. Arguments after `--` are not counted. */
export function onlyName({ flags, command }: Call): string {
  const [name, ...more] = flags.args;
  if (name === undefined || more.length > 0)
    throw usageFailure(command, `exactly one NAME is required, got ${flags.args.length}`);
  return name;
}

async function generate(call: Call, generator: Generator): Promise<undefined> {
  const { flags, server, namespace } = call;
  const name = onlyName(call);
  const print = await resultPrinter(call, { typed: true });
  validationOf(call);
  const draft = await generator.draft(call, name);
  const hasExplicitNamespace = flags.isSet('namespace') && generator.isClusterScoped !== true;
  const metadata = hasExplicitNamespace ? { ...draft.metadata, namespace } : draft.metadata;
  const object = withSavedTypedConfig(
    { ...draft, metadata } as KubeObject,
    flags.on('save-config') && generator.ignoresSaveConfig !== true,
  );
  if (dryRunOf(call) === 'client') {
    print(object, 'created');
    return undefined;
  }
  const kind = await server.kindOf(object);
  if (kind === undefined)
    throw new Failure(
      `error: no matches for kind ${JSON.stringify(object.kind)} in version ${JSON.stringify(object.apiVersion)}`,
    );
  const location = { kind, namespace: kind.namespaced ? namespace : undefined };
  const created = await createObject(call, location, object, 'kubectl-create').catch((err: unknown) => {
    if (generator.failure === undefined || !(err instanceof StatusError)) throw err;
    throw new Failure(`error: ${generator.failure} ${err.message}`);
  });
  print(created, 'created');
  return undefined;
}
