import { imageAliases } from './image-aliases.ts';

test("pods from another release find this release's images under their old names", () => {
  const present = [
    'docker.io/library/coxswain:1.37.0-bbbbbbbbbb',
    'docker.io/library/coxswain:1.37.0',
    'docker.io/library/nginx:1.14',
    'docker.io/library/nginx:1.22',
  ];
  expect(imageAliases(['docker.io/library/coxswain:1.37.0-aaaaaaaaaa'], present)).toEqual([
    { from: 'docker.io/library/coxswain:1.37.0-bbbbbbbbbb', to: 'docker.io/library/coxswain:1.37.0-aaaaaaaaaa' },
  ]);
  expect(imageAliases(['docker.io/library/coxswain:1.36.0', 'docker.io/library/nginx:1.14', 'own:1'], present)).toEqual(
    [{ from: 'docker.io/library/coxswain:1.37.0', to: 'docker.io/library/coxswain:1.36.0' }],
  );
});

test('the tag of 2.3.0, which ran every version, gets the image that selects none', () => {
  const present = ['coxswain:current', 'coxswain:v1.38.0-bbbbbbbbbb'];
  const former = 'coxswain:1.36.0-aaaaaaaaaa';
  expect(imageAliases([former], present)).toEqual([{ from: 'coxswain:current', to: former }]);
});
