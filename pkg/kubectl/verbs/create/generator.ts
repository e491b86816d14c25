import type { Call, Command } from '../../command.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { withSavedTypedConfig } from '../../changes/last-applied.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { createObject, validationOf } from '../../changes/write-requests.ts';
import { Failure, StatusError, usageFailure } from '../../failure.ts';
import { printFlags, validateFlags, writeFlags } from '../../flags/flag-sets.ts';
import { type FlagTable, on } from '../../flags/flag.ts';
import type { KubeObject } from '../../server/object.ts';

/** An object before it has a place; its fields stand in the order in which upstream prints them. */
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
  /** Flags without which there is nothing to make. */
  readonly required?: readonly string[];
  readonly isClusterScoped?: boolean;
  /** How a refusal begins, such as "failed to create job:"; without it the server's own words stand alone. */
  readonly failure?: string;
  draft(call: Call, name: string): Promise<Draft> | Draft;
}

/** A command of `create` that makes an object from flags. */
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

/** The one word of the command. Words behind `--` are no names. */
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
  const isPlaced = flags.isSet('namespace') && generator.isClusterScoped !== true;
  const metadata = isPlaced ? { ...draft.metadata, namespace } : draft.metadata;
  const object = withSavedTypedConfig({ ...draft, metadata } as KubeObject, flags.on('save-config'));
  if (dryRunOf(call) === 'client') {
    print(object, 'created');
    return undefined;
  }
  const kind = await server.kindOf(object);
  if (kind === undefined)
    throw new Failure(
      `error: no matches for kind ${JSON.stringify(object.kind)} in version ${JSON.stringify(object.apiVersion)}`,
    );
  const place = { kind, namespace: kind.namespaced ? namespace : undefined };
  const created = await createObject(call, place, object, 'kubectl-create').catch((err: unknown) => {
    if (generator.failure === undefined || !(err instanceof StatusError)) throw err;
    throw new Failure(`error: ${generator.failure} ${err.message}`);
  });
  print(created, 'created');
  return undefined;
}
