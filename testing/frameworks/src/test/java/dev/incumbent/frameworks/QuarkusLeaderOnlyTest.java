package dev.incumbent.frameworks;

import java.util.List;

final class QuarkusLeaderOnlyTest extends LeaderOnlyContract {
  @Override
  List<String> build() throws Exception {
    return List.of("-jar", ExampleBuild.quarkusReplica(ContractWork.class).toString());
  }
}
