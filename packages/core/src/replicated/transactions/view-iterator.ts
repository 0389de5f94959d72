/** The base of native iterators, which has methods such as `filter` and `take`. */
function NativeIterator(): void {
  // It has no fields.
}
NativeIterator.prototype = Object.getPrototypeOf(Object.getPrototypeOf([].values()));

const Base = NativeIterator as unknown as new () => Iterable<unknown>;

/** The iterator of a view. Like a native one, and unlike a generator, it can be continued after a loop has left it. */
export class ViewIterator<T> extends Base implements Iterator<unknown> {
  private readonly source: Iterator<T>;
  private readonly load: (item: T) => unknown;

  constructor(source: Iterator<T>, load: (item: T) => unknown) {
    super();
    this.source = source;
    this.load = load;
  }

  next(): IteratorResult<unknown> {
    const step = this.source.next();
    return step.done ? step : { value: this.load(step.value), done: false };
  }
}
