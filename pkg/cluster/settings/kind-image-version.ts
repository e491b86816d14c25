/**
 * The first digits of the digests of kindest/node, by the minor version of Kubernetes. These are kind's default images,
 * and other images that public workflows pin.
 */
const digestsByMinor: Readonly<Record<string, readonly string[]>> = {
  25: ['428aaa17ec82', '6110314339b3', '9be91e9e9cdf', 'cd248d143819', 'f52781bc0d7a'],
  26: ['228590084990', '45aa9ecb5f38', '5dd2cec6a164', '61b92f38dff6', 'c79602a44b40'],
  27: [
    '2d21a61643ea',
    '3966ac761ae0',
    'b7d12ed662b8',
    'bac1b0e00322',
    'd5df0d928fb0',
    'dfc3d4e95655',
    'ee77a85d1146',
    'f8c4cbfb438b',
  ],
  28: ['a7c05c7ae043'],
  29: ['0c06baa545c3', '51a1434a5397', '8703bd94ee24', 'a0cc28af37cf'],
  30: ['047357ac0cfe', '397209b3d947', 'ecfe5841b9be'],
  31: ['18fbefc20a71', '53df588e0408', '6f86cf509dbb', 'cd224d8da58d'],
  32: ['142f543559cc', '5fc52d52a7b9', '6afef2b7f69d', 'b36e76b4ad37', 'c48c62eac5da', 'ec2582d73b29', 'f226345927d7'],
  33: ['050072256b9a', '8d866994839c', '91e9ed777db8', 'c55080dc5be4', 'd26ef333bdb2'],
  34: ['08497ee19eac', '7416a61b42b1', '745f8ed46d8e'],
  35: ['07b2536e30b8', '05d7bcdefbda', '452d707d4862', '4613778f3cfc'],
  36: ['099e049362a1', '3489c7674813'],
  37: ['a1ed56cfb0e7', 'aabfbaf916de'],
};

/** Returns the minor version of Kubernetes in a node image: that of its tag, or else that of its digest. */
export function imageMinorVersion(image: string): string | undefined {
  const taggedMinor = /:v?1\.(\d+)[^/:@]*(@|$)/.exec(image)?.[1];
  const digest = /@sha256:([\da-f]{12})/.exec(image)?.[1] ?? '';
  return taggedMinor ?? Object.keys(digestsByMinor).find((minor) => digestsByMinor[minor]?.includes(digest));
}
