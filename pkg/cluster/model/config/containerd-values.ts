/** What containerd's settings are on the nodes, so that a patch of a kind file can be compared with them. */
import { parse } from 'smol-toml';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { containerdConfig } from './containerd-config.ts';

/** containerd 2 has split the CRI plugin, and converts the settings of containerd 1. */
export const criPlugins = [
  'cri',
  'io.containerd.grpc.v1.cri',
  'io.containerd.cri.v1.images',
  'io.containerd.cri.v1.runtime',
];

/** Returns each value that is not a table. Its name has `cri` for all of `criPlugins`, and lacks `plugins.`. */
export function containerdSettings(
  value: JsonValue | undefined,
  keys: readonly string[] = [],
): ReadonlyMap<string, JsonValue> {
  if (!isJsonObject(value)) return new Map([[settingName(keys), value ?? null]]);
  return new Map(Object.entries(value).flatMap(([key, inner]) => [...containerdSettings(inner, [...keys, key])]));
}

export function settingName(keys: readonly string[]): string {
  const [first, plugin = '', ...others] = keys;
  if (first !== 'plugins') return keys.join('.');
  const name = [criPlugins.includes(plugin) ? 'cri' : plugin, ...others].join('.');
  return name.replace(
    /^cri\.containerd\.(snapshotter|disable_snapshot_annotations|discard_unpacked_layers)$/,
    'cri.$1',
  );
}

const runc = 'cri.containerd.runtimes.runc';
const nri = 'io.containerd.nri.v1.nri';

/** The defaults that containerd-config.ts leaves alone. test/e2e/kind-files.test.ts compares them with a node's. */
export const containerdDefaults: Readonly<Record<string, JsonValue>> = {
  'cri.cdi_spec_dirs': ['/etc/cdi', '/var/run/cdi'],
  'cri.cni.bin_dirs': ['/opt/cni/bin'],
  'cri.device_ownership_from_security_context': false,
  'cri.disable_hugetlb_controller': true,
  'cri.disable_proc_mount': false,
  'cri.enable_cdi': true,
  'cri.enable_selinux': false,
  'cri.enable_tls_streaming': false,
  'cri.enable_unprivileged_icmp': true,
  'cri.ignore_image_defined_volumes': false,
  'cri.image_decryption.key_model': 'node',
  'cri.max_container_log_line_size': 16_384,
  'cri.netns_mounts_under_state_dir': false,
  'cri.stream_idle_timeout': '4h0m0s',
  'cri.tolerate_missing_hugetlb_controller': true,
  [`${runc}.cgroup_writable`]: false,
  [`${runc}.privileged_without_host_devices`]: false,
  [`${runc}.sandboxer`]: 'podsandbox',
  [`${nri}.disable`]: false,
  [`${nri}.disable_connections`]: false,
  [`${nri}.plugin_config_path`]: '/etc/nri/conf.d',
  [`${nri}.plugin_path`]: '/opt/nri/plugins',
  [`${nri}.plugin_registration_timeout`]: '5s',
  [`${nri}.plugin_request_timeout`]: '2s',
  [`${nri}.socket_path`]: '/var/run/nri/nri.sock',
  'io.containerd.metadata.v1.bolt.content_sharing_policy': 'shared',
  oom_score: 0,
};

export function nodeContainerdSettings(): ReadonlyMap<string, JsonValue> {
  const configured = parse(containerdConfig({ restrictOomScoreAdjust: true })) as JsonValue;
  return new Map([...Object.entries(containerdDefaults), ...containerdSettings(configured)]);
}
