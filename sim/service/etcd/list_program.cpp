// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/list_program.hpp"

#include "server/etcd/backend.hpp"
#include "sim/service/etcd/list_store.hpp"
#include "sim/service/workload/catalog.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace atomix::simulated_etcd {
namespace {

using checker::value;

// Each second retires a key, so that lists stay short.
constexpr std::uint64_t keys_in_use = 3;
constexpr std::uint64_t steps_max = 4;

struct list_step {
  std::uint64_t key = 0;
  std::optional<std::uint64_t> appended = {};  // absent: a read

  [[nodiscard]] std::string name() const { return absl::StrCat("list/", key); }
};
using list_steps = std::vector<list_step>;

// A stored list is its elements, each with a space before it.
value list_in(const std::string& stored) {
  std::vector<value> elements;
  for (const absl::string_view word : absl::StrSplit(stored, ' ', absl::SkipEmpty())) {
    std::int64_t number = 0;
    elements.push_back(absl::SimpleAtoi(word, &number) ? value{number} : value{std::string{word}});
  }
  return value::of(std::move(elements));
}

// Returns the steps as Elle writes them. Reads beyond `reads` have nil.
value in_elles_terms(const list_steps& steps, std::span<const list_response::entry> reads) {
  std::vector<value> all;
  for (const auto& [key, appended] : steps) {
    value content = appended        ? value{*appended}
                    : reads.empty() ? value{}
                                    : list_in(reads.front().value);
    if (!appended && !reads.empty()) reads = reads.subspan(1);
    all.push_back(value::of({value::word(appended ? "append" : "r"), key, std::move(content)}));
  }
  return value::of(std::move(all));
}

class list_program final : public sim::program {
 public:
  explicit list_program(sim::program_parts p) : program(std::move(p)) {
    if (has_real_ports_) port_ = store_of_real_ports(parts());
  }

  [[nodiscard]] std::string_view name() const override { return list_program_name; }
  void bind(const std::shared_ptr<invoker>& session) override {
    session_ = session;
    if (has_real_ports_) return;
    port_.reset();
    if (under_way() && uses_port_) finished(absl::FailedPreconditionError("the session has ended"));
  }
  void unbind() override {
    life_.reset();
    port_.reset();
    session_.reset();
  }

 private:
  void operate() override {
    uses_port_ = parts().rng.chance(1, 2);
    left_ = parts().rng.between(1, 3);
    transact(draw_steps());
  }

  // One client reads all keys, so that each append has its place.
  void read_outcome() override {
    uses_port_ = false;
    if (!has_real_ports_) port_.reset();
    if (keys_ == 0) keys_ = at().now() / sim::second + keys_in_use;
    list_steps steps;
    for (std::uint64_t key = keys_read_; key < std::min(keys_, keys_read_ + steps_max); ++key)
      steps.push_back({key});
    if (parts().number == 0) return transact(steps);
    finished(absl::OkStatus());
  }

  // A branch of a transaction puts each key at most once.
  list_steps draw_steps() {
    prng& rng = parts().rng;
    list_steps steps;
    for (std::uint64_t count = rng.between(1, steps_max); count > 0; --count) {
      list_step step{at().now() / sim::second + rng.below(keys_in_use)};
      const auto appends_there = [&step](const list_step& s) {
        return s.key == step.key && s.appended;
      };
      if (rng.chance(1, 2) && std::ranges::none_of(steps, appends_there))
        step.appended = ++appends_ * parts().clients + parts().number;
      steps.push_back(step);
    }
    return steps;
  }

  void send(const list_request& request, const list_store::receiver& done) {
    const auto if_alive = [life = std::weak_ptr{life_},
                           done](const absl::StatusOr<list_response>& response) {
      if (!life.expired()) done(response);
    };
    if (!uses_port_) return store_of_client(session_, store_name_)->run(request, if_alive);
    if (port_ == nullptr) {
      port_ = store_of_simulated_port(
          parts(), with_other_store(session_, store_name_), [this] { return connected(); });
    }
    port_->run(request, if_alive);
  }

  // A store cannot append. So this reads the lists, and then puts longer ones if they are
  // unchanged.
  void transact(const list_steps& steps) {
    list_request lookup;
    for (const list_step& step : steps)
      if (step.appended) lookup.steps.push_back({step.name()});
    if (lookup.steps.empty()) return commit(steps, {});
    send(lookup, [this, steps](const absl::StatusOr<list_response>& before) {
      before.ok() ? commit(steps, before->reads) : end(before.status());
    });
  }

  void commit(const list_steps& steps, const std::vector<list_response::entry>& before) {
    list_request request;
    for (const list_step& step : steps) {
      request.steps.push_back({step.name()});
      if (!step.appended) continue;
      const list_response::entry& list = before.at(request.unchanged.size());
      request.unchanged[step.name()] = list.modified;
      request.steps.back().value = absl::StrCat(list.value, " ", *step.appended);
    }
    const auto call = std::make_shared<observed>(
        parts().record(list_program_name, "txn", in_elles_terms(steps, {})));
    send(request, [this, steps, call](const absl::StatusOr<list_response>& response) {
      if (!response.ok()) {
        call->ended(response.status());
      } else if (!response->succeeded) {
        call->failed();
      } else {
        call->returned(in_elles_terms(steps, response->reads));
        ++parts().counts.transactions;
        if (uses_port_) ++parts().counts.port_transactions;
      }
      end(response.status());
    });
  }

  // The port has a deadline of its own, so its errors say nothing about the session.
  void end(const absl::Status& how) {
    if (!how.ok()) return finished(uses_port_ ? absl::FailedPreconditionError(how.message()) : how);
    if (looks()) keys_read_ += steps_max;
    if (looks() ? keys_read_ >= keys_ : --left_ == 0 || stopping() || has_no_session())
      return finished(how);
    one_ended(how);
    looks() ? read_outcome() : transact(draw_steps());
  }

  const bool has_real_ports_ = !ports_of_servers().addresses.empty();
  const std::string store_name_ = has_real_ports_ ? server::etcd::store_name : list_program_name;
  std::shared_ptr<invoker> session_;
  std::unique_ptr<list_store> port_;
  std::shared_ptr<bool> life_ = std::make_shared<bool>();
  bool uses_port_ = false;  // the present operation
  std::uint64_t left_ = 0;  // its transactions
  std::uint64_t appends_ = 0;
  std::uint64_t keys_ = 0;       // all that were used; 0 until the last reads
  std::uint64_t keys_read_ = 0;  // by the last reads
};

}  // namespace

std::unique_ptr<sim::program> make_list_program(sim::program_parts parts) {
  return std::make_unique<list_program>(std::move(parts));
}

void add_list_program() {
  sim::add_to_catalog(list_program_name, [](sim::program_parts parts, sim::client_holdings&) {
    return make_list_program(std::move(parts));
  });
}

}  // namespace atomix::simulated_etcd
