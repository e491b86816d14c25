import { configWarnings } from './containerd-check.ts';

const original = 'BinaryName = "crun-rootless"\nrestrict_oom_score_adj = false\nSystemdCgroup = false\n';

test("the node's own settings give no warning", () => {
  expect(configWarnings(original.replaceAll('"', "'"), original)).toEqual([]);
});

test('a warning names each setting that this node needs, and the repair', () => {
  const text = configWarnings("BinaryName = ''\nSystemdCgroup = true\n", original).join('\n');
  expect(text).toContain('With SystemdCgroup = true');
  expect(text).toContain('Without BinaryName = "crun-rootless"');
  expect(text).not.toContain('restrict_oom_score_adj');
  expect(text).toContain('cp /etc/containerd/config.toml.original');
});
