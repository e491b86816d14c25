/** Translates the registry settings in the containerdConfigPatches of a kind file. */
import { parse, TomlError } from 'smol-toml';
import { advice, coxswain } from '../../base/advice.ts';
import type { JsonValue } from '../../base/json.ts';
import { OptionError } from '../../base/option-error.ts';
import { Fields } from './config-fields.ts';
import { reject, rejectOthers, unsupported, type Translation } from './kind-translation.ts';
import { registryMirror } from './spec-values.ts';

/** The names of the CRI image plugin in containerd 1 and 2. */
const imagePlugins = ['io.containerd.grpc.v1.cri', 'io.containerd.cri.v1.images', 'cri'];
const onlyRegistries = "only the registry settings of containerd's configuration are supported";

function readToml(text: string, source: string): Fields {
  try {
    return new Fields(JSON.parse(JSON.stringify(parse(text))) as JsonValue, 'any', source);
  } catch (cause) {
    if (!(cause instanceof TomlError)) throw cause;
    // The rest of the message quotes the patch, which may contain a password.
    throw new OptionError(`${source}: line ${cause.line} is not valid TOML`, { cause });
  }
}

/** A name without a dot is that of a container on kind's Docker network. */
const isContainerName = (url: string): boolean => /^https?:\/\/(?!localhost\b)[\w-]+(:|\/|$)/.test(url);

function addMirror(registry: string, url: string, source: string, result: Translation): void {
  const isLocal = /^(localhost|127\.0\.0\.1):\d+$/.test(registry);
  // Nodes pull such images from the host's port, which is where "docker push" has sent them.
  if (isLocal && isContainerName(url)) return;
  if (registry === '*') throw unsupported(source, 'a mirror needs the name of its registry');
  result.mirrors.push(registryMirror(registry, /^\w+:\/\//.test(url) ? url : `https://${url}`));
}

function applyRegistry(registry: Fields, result: Translation): void {
  reject(registry, 'config_path', 'nodes read /etc/containerd/certs.d', '/etc/containerd/certs.d');
  rejectOthers(registry, ['config_path', 'mirrors', 'configs'], onlyRegistries);
  const [mirrors, configs] = [registry.mapping('mirrors'), registry.mapping('configs')];
  for (const name of mirrors.names)
    mirrors.mapping(name).strings('endpoint', (url, source) => addMirror(name, url, source, result));
  for (const name of configs.names) {
    const config = configs.mapping(name);
    reject(
      config,
      'auth',
      advice`run "docker login ${name}", and pass --registry-login ${name} to ${coxswain('start')}`,
    );
    // Certificates do not matter for plain HTTP.
    const isPlain =
      /^(localhost|127\.0\.0\.1):/.test(name) || result.mirrors.some(({ url }) => url === `http://${name}`);
    if (!isPlain) reject(config, 'tls', "certificates are always verified; trust the registry's CA with --ca");
    rejectOthers(config, ['auth', 'tls'], onlyRegistries);
  }
}

export function applyContainerdPatches(cluster: Fields, result: Translation): void {
  reject(cluster, 'containerdConfigPatchesJSON6902', 'write the registry settings in containerdConfigPatches');
  for (const [text, source] of cluster.strings('containerdConfigPatches', (...row) => row) ?? []) {
    const patch = readToml(text, source);
    const plugins = patch.mapping('plugins');
    rejectOthers(patch, ['version', 'plugins'], onlyRegistries);
    rejectOthers(plugins, imagePlugins, onlyRegistries);
    for (const plugin of imagePlugins.map((name) => plugins.mapping(name))) {
      rejectOthers(plugin, ['registry'], onlyRegistries);
      applyRegistry(plugin.mapping('registry'), result);
    }
  }
}
