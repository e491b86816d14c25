/** Translates the containerdConfigPatches of a kind file. */
import { isDeepStrictEqual } from 'node:util';
import { parse, TomlError } from 'smol-toml';
import { advice, coxswain } from '../../../base/advice.ts';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { OptionError } from '../../../base/option-error.ts';
import { criPlugins, nodeContainerdSettings, settingName } from '../config/containerd-values.ts';
import { Fields } from './config-fields.ts';
import { ignoreTuning, reject, rejectOthers, unsupported, type Translation } from './kind-translation.ts';
import { registryMirror } from './spec-values.ts';

const certsDirectory = '/etc/containerd/certs.d';
const onlyMirrors = "of a registry's settings, only its mirrors can be set";

/** They change only the speed, the use of the disk or containerd's own log. */
const tuningPattern = new RegExp(
  `^(${[
    'cri.(max_concurrent_downloads|concurrent_layer_fetch_buffer|image_pull_progress_timeout|image_pull_with_sync_fs)',
    'cri.(discard_unpacked_layers|disable_snapshot_annotations|use_local_image_pull|stats_collect_period)',
    'cri.(ignore_deprecation_warnings|cni.setup_serially)',
    'io.containerd.transfer.v1.local.(max_)?concurrent_.*',
    'io.containerd.gc.v1.scheduler..*',
    'io.containerd.metadata.v1.bolt.no_sync',
    'debug.(level|format)',
    'grpc.max_(recv|send)_message_size',
    'timeouts..*',
  ].join('|')})$`,
);
/** kind files select these where overlayfs fails in a container. Pods see the same files. */
const localSnapshotters: readonly JsonValue[] = ['native', 'fuse-overlayfs', 'btrfs', 'zfs'];
/** Coxswain chooses these to fit the host. */
const hostPattern =
  /^cri\.(restrict_oom_score_adj|disable_cgroup|sandbox_image|pinned_images\.sandbox|.*\.SystemdCgroup)$/;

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
  reject(registry, 'config_path', `nodes read ${certsDirectory}`, certsDirectory, `${certsDirectory}/`);
  rejectOthers(registry, ['config_path', 'mirrors', 'configs'], onlyMirrors);
  const mirrors = registry.mapping('mirrors');
  const configs = registry.mapping('configs');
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
    rejectOthers(config, ['auth', 'tls'], onlyMirrors);
  }
}

function applySetting(table: Fields, key: string, name: string, result: Translation): void {
  const value = table.value(key);
  const present = nodeContainerdSettings().get(name);
  if (name === 'version' || isDeepStrictEqual(value, present)) return;
  if (tuningPattern.test(name) || (name === 'cri.snapshotter' && localSnapshotters.includes(value ?? ''))) {
    ignoreTuning(table, key, result);
  } else if (hostPattern.test(name)) {
    result.warnings.push(`${table.pathOf(key)} is not needed: Coxswain chooses the value that works on its nodes`);
  } else {
    const reason = present === undefined ? 'a kind file cannot set it' : `the nodes have ${JSON.stringify(present)}`;
    reject(table, key, reason);
  }
}

/** `keys` lead from the top of the patch to `table`. */
function applyTable(table: Fields, keys: readonly string[], result: Translation): void {
  const isCriPlugin = keys.length === 2 && keys[0] === 'plugins' && criPlugins.includes(keys[1] ?? '');
  for (const key of table.names) {
    if (isCriPlugin && key === 'registry') applyRegistry(table.mapping(key), result);
    else if (isJsonObject(table.value(key))) applyTable(table.mapping(key), [...keys, key], result);
    else applySetting(table, key, settingName([...keys, key]), result);
  }
}

export function applyContainerdPatches(cluster: Fields, result: Translation): void {
  reject(cluster, 'containerdConfigPatchesJSON6902', 'write the settings in containerdConfigPatches');
  for (const [text, source] of cluster.strings('containerdConfigPatches', (...row) => row) ?? []) {
    applyTable(readToml(text, source), [], result);
  }
}
