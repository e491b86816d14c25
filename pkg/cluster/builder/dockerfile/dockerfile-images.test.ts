import { dockerfileImages, replaceDockerfileImages } from './dockerfile-images.ts';

test.each([
  ['from --platform=$BUILDPLATFORM \\\r\n  a:1 as One\r\nFROM one\r\nFROM scratch', ['a:1']],
  ['ARG NAME="a" TAG=1\nARG EMPTY\nFROM ${NAME}:$TAG\nARG NAME=c\nFROM ${EMPTY:-b}$NAME', ['a:given', 'ba:latest']],
  ['ARG TARGETARCH\nFROM scratch AS for-amd64\nFROM for$TARGETARCH', []],
  ['FROM a:1 AS a\nCOPY --from=a / /\nCOPY --from=0 / /\nCOPY --link --from=b:1 / /', ['a:1', 'b:1']],
  ['RUN --mount=type=bind,from=a:1,target=/a mail --from=b', ['a:1']],
  ['# FROM a\nRUN echo \\\n# comment\n  from b\nRUN python <<-"END"\nfrom c import d\n\tEND\nFROM e:1', ['e:1']],
  ['RUN echo $((1 <<BITS))\nFROM a:1', ['a:1']],
  ['# escape=`\nFROM a:1\nENV SEPARATOR=\\\nFROM b:1', ['a:1', 'b:1']],
  ['# escape=`\nFROM `\n  a:1 AS `\n  a\nRUN echo `\n  from b\nCOPY `\n  --from=c:1 / /\nFROM a', ['a:1', 'c:1']],
])('%j refers to %j', (dockerfile, names) => {
  expect(dockerfileImages(dockerfile, { TAG: 'given' })).toEqual(names.map((name) => `docker.io/library/${name}`));
  expect(replaceDockerfileImages(dockerfile, {}, () => undefined)).toBe(dockerfile);
});

test('an image is replaced, and a stage of the same name is not', () => {
  const dockerfile = 'FROM busybox AS busybox\nFROM busybox\nCOPY --from=nginx /a /b\n';
  expect(replaceDockerfileImages(dockerfile, {}, () => 'copy:1')).toBe(
    'FROM copy:1 AS busybox\nFROM busybox\nCOPY --from=copy:1 /a /b\n',
  );
});
