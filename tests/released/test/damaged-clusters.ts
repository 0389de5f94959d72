/** The applications of the samples that exposed a fault of the release which wrote them. */

/** Returns an application that stores `copies` copies of each thing. More or less than one imitates an edited command. */
export const keeperWith = (copies = 1, nanBits = '7ff8000000000000') => ({
  state: { things: [] as unknown[] },
  commands: {
    keep: ({ things }: { things: unknown[] }, thing: unknown) => things.push(...Array(copies).fill(thing)),
    computeNaN: ({ things }: { things: unknown[] }) => things.push(Buffer.from(nanBits, 'hex').readDoubleBE()),
  },
});

export const PLAN = { terms: 'x'.repeat(400) };

/** Returns an application that stores the same object again with every call. */
export const signUpsWith = (plan: object = PLAN) => ({
  state: { plans: [] as object[] },
  commands: { signUp: ({ plans }: { plans: object[] }) => plans.push(plan) },
});

export const SHOP = {
  state: [] as unknown[],
  commands: {
    keepTwice: (things: unknown[], thing: unknown) => things.push(thing, thing),
    sell(_: unknown[], sku: string) {
      throw new RangeError(`not enough ${sku}`);
    },
  },
};

export interface Link {
  next: Link | null;
}

export const LINKED_LIST = {
  state: { next: null } as Link,
  commands: {
    grow(list: Link, count: number): void {
      for (let i = 0; i < count; i++) list.next = { next: list.next };
    },
    pad: (_: Link, padding: Uint8Array) => padding.length,
  },
  nodeOptions: { snapshotAfterBytes: 4_096 },
};
