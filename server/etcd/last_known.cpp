// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/last_known.hpp"

#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"

namespace atomix::server::etcd {

last_known::last_known(backend& cluster)
    : reads_(cluster.cluster().session(traffic::reads, {})), leader_(cluster) {}

void last_known::tick(std::uint64_t now_ms) {
  leader_.tick(now_ms);
  if (now_ms < next_read_ms_ || std::exchange(is_reading_, true)) return;
  next_read_ms_ = now_ms + 1'000;
  read_usage([this] { read_urls([this] { is_reading_ = false; }); });
}

void last_known::read_usage(const std::function<void()>& done) {
  using resources::store::operations;
  const auto receive = [weak = std::weak_ptr{facts_}, done](const absl::StatusOr<outcome>& read) {
    const auto known = weak.lock();
    if (known == nullptr) return;
    if (const auto usage = resources::parse_reply<kv::Usage>(read); usage.ok()) {
      known->usage = *usage;
      known->index = read->index;
    }
    done();
  };
  reads_->query(
      {store_name, std::string{operations::type_name}},
      resources::encode_op<operations::queries>(kv::GetUsage{}),
      consistency::sequential,
      receive);
}

void last_known::read_urls(const std::function<void()>& done) {
  const auto receive = [weak = std::weak_ptr{facts_},
                        done](const absl::StatusOr<resources::store::range_answer>& read) {
    const auto known = weak.lock();
    if (known == nullptr) return;
    if (!read.ok()) return done();
    known->urls.clear();
    for (const kv::Entry& each : read->result.kvs())
      known->urls.emplace(each.key(), each.value());
    done();
  };
  const auto all = resources::store::request_for<kv::Range>(resources::key_range::all());
  resources::store::read_range({reads_, urls_name}, {all, consistency::sequential}, receive);
}

bool last_known::is_full() const {
  if (leader_.refuses_data()) return true;
  return usage().has_limits()
         && resources::store::is_full(
             usage().data_bytes(), usage().keys(), usage().limits().quota_bytes());
}

}  // namespace atomix::server::etcd
