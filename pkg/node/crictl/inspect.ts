import type { Options } from '../../base/options.ts';
import { OptionError } from '../../base/options.ts';
import type { VersionResponse } from '../../generated/grpc/cri.ts';
import { formatObject, protoJson } from './print.ts';
import type { RuntimeConnection } from './runtime.ts';

interface Verbose {
  readonly status?: object | null;
  readonly info?: Readonly<Record<string, string>>;
}

/** The runtime's verbose info is JSON in strings. It is placed next to the status, so that `jq .info.pid` works. */
export function describe({ status, info = {} }: Verbose): object {
  const read = (text: string): unknown => {
    try {
      return JSON.parse(text);
    } catch {
      return text;
    }
  };
  return {
    ...Object.fromEntries(Object.entries(info).map(([name, text]) => [name, read(text)])),
    status: protoJson(status ?? {}, true),
  };
}

export function needArguments(options: Options, what: string): readonly string[] {
  if (options.args.length === 0) throw new OptionError(`missing argument: ${what}`);
  return options.args;
}

/** Prints one object, or a list for several names. */
async function print(
  options: Options,
  names: readonly string[],
  request: (name: string) => Promise<Verbose>,
): Promise<void> {
  const found: object[] = [];
  for (const name of names) found.push(describe(await request(name)));
  process.stdout.write(formatObject(found.length === 1 ? found[0] : found, options.string('output')));
}

export function inspectContainers(options: Options, runtime: RuntimeConnection): Promise<void> {
  return print(options, needArguments(options, 'container ID; "crictl ps -a" lists them'), (name) =>
    runtime.call('ContainerStatus', { container_id: name, verbose: true }),
  );
}

export function inspectPods(options: Options, runtime: RuntimeConnection): Promise<void> {
  return print(options, needArguments(options, 'pod ID; "crictl pods" lists them'), (name) =>
    runtime.call('PodSandboxStatus', { pod_sandbox_id: name, verbose: true }),
  );
}

export function inspectImages(options: Options, runtime: RuntimeConnection): Promise<void> {
  return print(options, needArguments(options, 'image name or ID; "crictl images" lists them'), async (name) => {
    const { image, info } = await runtime.call<{ readonly image?: object | null } & Verbose>('ImageStatus', {
      image: { image: name },
      verbose: true,
    });
    if (image === undefined || image === null) throw new Error(`no such image "${name}" present`);
    return { status: image, ...(info !== undefined && { info }) };
  });
}

export function showStatus(options: Options, runtime: RuntimeConnection): Promise<void> {
  return print(options, [''], () => runtime.call('Status', { verbose: true }));
}

export async function showVersion(_: Options, runtime: RuntimeConnection): Promise<void> {
  const response = await runtime.call<VersionResponse>('Version');
  process.stdout.write(`Version:  ${response.version}
RuntimeName:  ${response.runtime_name}
RuntimeVersion:  ${response.runtime_version}
RuntimeApiVersion:  ${response.runtime_api_version}
`);
}
