// SPDX-License-Identifier: Apache-2.0
// Uses of the public templates of atomix::testing. See ../README.md.
#include <atomix/counter.hpp>
#include <atomix/testing.hpp>
#include <atomix/testing_rapidcheck.hpp>

#include "tests/tools/gate/uses/forms.hpp"

namespace atomix::by_hand {

using samples::shelf;

void use_values(checker::value& given) {
  (void)checker::value(1U);
  USE((given.value::as<std::string>()), std::string*);
  USE((std::as_const(given).value::as<std::string>()), const std::string*);
}

void use_experiments(testing::experiment& e, testing::client& c) {
  USE((c.client::get<counter>("name")), counter);
  USE((e.experiment::machine<shelf>()), testing::experiment&);
  USE((e.experiment::upgrade<shelf, shelf>()), testing::experiment&);
  USE((e.experiment::invariant<shelf>("claim", an<bool (*)(const shelf&)>())),
      testing::experiment&);
  USE((e.experiment::specified_by<shelf>()), testing::experiment&);
  USE((e.experiment::linearizable_as<shelf>("object")), testing::experiment&);
  USE((testing::operations<samples::put>()), rc::Gen<samples::put>);
  USE((testing::linearizability_of<shelf>(testing::specified_by<shelf>{})),
      testing::experiment_maker);
}

}  // namespace atomix::by_hand

int main() {}
