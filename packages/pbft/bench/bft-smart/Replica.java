import bftsmart.tom.MessageContext;
import bftsmart.tom.ServiceReplica;
import bftsmart.tom.server.defaultservices.DefaultRecoverable;

/** A BFT-SMaRt replica whose service does nothing. Its argument is its ID. It exits when its standard input closes. */
public class Replica extends DefaultRecoverable {
  /** The regency of the latest batch, which is BFT-SMaRt's name for a view. */
  private int view = -1;

  public static void main(String[] args) throws Exception {
    Replica service = new Replica();
    new ServiceReplica(Integer.parseInt(args[0]), service, service);
    System.out.println("ready");
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  @Override
  public byte[][] appExecuteBatch(byte[][] commands, MessageContext[] contexts, boolean fromConsensus) {
    if (contexts.length > 0 && contexts[0].getRegency() > view) {
      view = contexts[0].getRegency();
      System.out.println("view " + view);
    }
    return new byte[commands.length][0];
  }

  @Override
  public byte[] appExecuteUnordered(byte[] command, MessageContext context) {
    return new byte[0];
  }

  @Override
  public byte[] getSnapshot() {
    return new byte[1];
  }

  @Override
  public void installSnapshot(byte[] state) {}
}
