import protobuf from 'protobufjs/light.js';

/** Tags of the wire format: field 1 with a length, which is the id of an item and, in the answer, the item itself. */
const firstField = (1 << 3) | 2;

/**
 * The last answer of a call that lists containers or sandboxes. While the runtime has the same ones in the same states,
 * the answer is given again without being decoded: on an idle node that is nearly always so, and decoding the labels and
 * annotations costs a hundred times as much as finding the ids and states.
 *
 * The bytes themselves cannot be compared: containerd lists in another order each time, and so it does with labels.
 */
export class ListCache<Answer> {
  readonly #stateTag: number;
  #known: { readonly states: string; readonly answer: Answer } | undefined;
  /** `stateField` is the number of the field `state` in an item. All else in an item never changes. */
  constructor(stateField: number) {
    this.#stateTag = stateField << 3;
  }

  /** Returns the same object as before if nothing has changed. */
  read(bytes: Uint8Array, decode: () => Answer): Answer {
    const states = this.#statesIn(bytes);
    if (this.#known?.states !== states) this.#known = { states, answer: decode() };
    return this.#known.answer;
  }

  #statesIn(bytes: Uint8Array): string {
    const reader = protobuf.Reader.create(bytes);
    const items: string[] = [];
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag !== firstField) {
        reader.skipType(tag & 7);
        continue;
      }
      const end = reader.uint32() + reader.pos;
      let [id, state] = ['', 0];
      while (reader.pos < end) {
        const field = reader.uint32();
        if (field === firstField) id = reader.string();
        else if (field === this.#stateTag) state = reader.int32();
        else reader.skipType(field & 7);
      }
      items.push(`${id} ${state}`);
    }
    return items.sort().join();
  }
}
