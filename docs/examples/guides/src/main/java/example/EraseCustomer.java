package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.ErasedRuns;
import io.caxton.v1.Label;
import io.caxton.v1.TaskFilter;

public final class EraseCustomer {
  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      Label customer = Label.newBuilder().setKey("customer").setValue("17").build();
      ErasedRuns erased =
          client.tasks().erase(TaskFilter.newBuilder().addLabels(customer).build()).join();
      System.out.println(erased);
    }
  }
}
