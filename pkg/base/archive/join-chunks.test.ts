import { joinChunks } from './join-chunks.ts';

async function collect(chunks: Iterable<Buffer>, texts: string[] = []): Promise<readonly string[]> {
  for await (const chunk of joinChunks(chunks, 24)) texts.push(chunk.toString());
  return texts;
}

test('small chunks are joined up to the size, and larger ones keep their place', async () => {
  const chunks = [...Array.from({ length: 13 }, () => 'ab'), 'large', 'c', 'd'].map((text) => Buffer.from(text));
  expect(await collect(chunks)).toEqual(['ab'.repeat(12), 'ab', 'large', 'cd']);
});

test('the chunks before an error arrive', async () => {
  function* failing(): Generator<Buffer> {
    yield Buffer.from('a');
    throw new Error('broken');
  }
  const texts: string[] = [];
  await expect(collect(failing(), texts)).rejects.toThrow('broken');
  expect(texts).toEqual(['a']);
});
