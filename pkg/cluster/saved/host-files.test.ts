import { hasOnlyHostLines, writtenAtBoot } from './host-files.ts';

test("a node's copy of a host file is omitted from a snapshot unless the user changed it", () => {
  const { passwd, hosts } = writtenAtBoot;
  expect(
    hasOnlyHostLines(
      'root:x:0:0:root:/var/lib/root:/bin/bash\nnobody:x\n',
      'root:x:0:0:root:/root\nnobody:x\n',
      passwd,
    ),
  ).toBe(true);
  expect(hasOnlyHostLines('127.0.0.1 host\n192.168.1.101 w1-k8s\n', '127.0.0.1 host\n', hosts)).toBe(true);
  expect(hasOnlyHostLines('127.0.0.1 host\n10.0.0.9 registry\n', '127.0.0.1 host\n', hosts)).toBe(false);
});
