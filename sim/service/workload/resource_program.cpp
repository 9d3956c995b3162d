// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/resource_program.hpp"

#include "sim/service/workload/generated_calls.hpp"

#include <utility>

namespace atomix::sim {
namespace {

class resource_program final : public generated_calls {
 public:
  resource_program(const resource_type& type, program_parts p, client_holdings& holdings)
      : generated_calls(std::move(p)), type_(type) {
    const std::string resource{type.name};
    use(type, resource, repertoire::modelled, holdings);
  }

  [[nodiscard]] std::string_view name() const override { return type_.name; }

 protected:
  void operate() override { uses().front()->call(parts().rng); }

 private:
  const resource_type& type_;
};

}  // namespace

std::unique_ptr<program> make_resource_program(
    const resource_type& type, program_parts parts, client_holdings& holdings) {
  return std::make_unique<resource_program>(type, std::move(parts), holdings);
}

}  // namespace atomix::sim
