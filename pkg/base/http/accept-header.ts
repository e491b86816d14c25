/** Further clauses of an Accept header, and further parameters of a clause, are ignored. */
const clausesMax = 100;

export interface AcceptClause {
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly quality: number;
}

/** Parses `Accept` in order of preference; equal qualities keep the order of the header. */
export function parseAccept(header: string): readonly AcceptClause[] {
  const clauses = header.split(',', clausesMax).map((text): AcceptClause => {
    const [type = '', ...rest] = text.trim().split(';', clausesMax);
    const parameters = new Map(
      rest.map((pair): [string, string] => {
        const at = pair.indexOf('=');
        return at < 0 ? [pair.trim(), ''] : [pair.slice(0, at).trim(), pair.slice(at + 1).trim()];
      }),
    );
    const quality = Number(parameters.get('q') ?? '1');
    return { type: type.trim().toLowerCase(), parameters, quality: Number.isNaN(quality) ? 0 : quality };
  });
  return clauses.filter((clause) => clause.type !== '').sort((a, b) => b.quality - a.quality);
}
