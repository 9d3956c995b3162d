// SPDX-License-Identifier: Apache-2.0
// A store as a copy of an etcd: what it keeps, when it refuses calls, and when its leases age.
#include "resources/store/machine.hpp"

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::store::import_test {
namespace {

constexpr std::int64_t lease_id = 77;

struct store_import : testing::Test {
  /// A whole import, with one lease and one key.
  static proto::Import copy_at(std::int64_t revision, const std::string& value) {
    proto::Import part;
    part.set_revision(revision);
    part.set_begins(true);
    part.set_ends(true);
    part.add_leases()->set_id(lease_id);
    part.mutable_leases(0)->set_ttl_ms(5'000);
    proto::Entry& entry = *part.add_entries();
    entry.set_key("k");
    entry.set_value(value);
    entry.set_create_revision(3);
    entry.set_mod_revision(revision);
    entry.set_version(7);
    entry.set_lease(lease_id);
    return part;
  }
  [[nodiscard]] proto::Scanned all() const {
    return it.look<proto::Scanned>(1, request_for<proto::Scan>(key_range::all()));
  }
  [[nodiscard]] std::int64_t compacted_for(std::int64_t from) const {
    auto query = request_for<proto::Changes>(key_range::all());
    query.set_from(from);
    query.set_follows(true);
    return it.look<proto::Changed>(1, query).compacted();
  }
  auto put(const std::string& key) {
    proto::Put op;
    op.set_key(key);
    return it.command(2, op);
  }

  machine_fixture<machine> it;
};

TEST_F(store_import, keeps_revisions_and_versions_and_has_no_history) {
  ASSERT_TRUE(it.command(1, copy_at(40, "v")).ok());
  it.reload();
  EXPECT_EQ(all().kvs(0).SerializeAsString(), copy_at(40, "v").entries(0).SerializeAsString());
  EXPECT_EQ(compacted_for(40), 41);
  EXPECT_EQ(compacted_for(41), 0);
  EXPECT_EQ(put("k").as<proto::PutResult>().header().revision(), 41);
  EXPECT_EQ(all().kvs(0).version(), 8);
  EXPECT_EQ(it.command(1, copy_at(50, "w")).code, absl::StatusCode::kFailedPrecondition);
}

TEST_F(store_import, leases_age_from_the_first_other_change) {
  ASSERT_TRUE(it.command(1, copy_at(40, "v")).ok());
  it.close(1);
  ASSERT_TRUE(it.command(2, request_for<proto::Remove>("absent")).ok());
  it.advance(60'000);
  ASSERT_TRUE(put("other").ok());
  it.advance(4'999);
  EXPECT_EQ(all().count(), 2);
  it.advance(1);
  EXPECT_EQ(all().count(), 1);
}

TEST_F(store_import, an_unfinished_one_refuses_calls_until_another_one_ends) {
  proto::Import part = copy_at(40, "v");
  part.set_ends(false);
  ASSERT_TRUE(it.command(1, part).ok());
  EXPECT_EQ(put("other").code, absl::StatusCode::kFailedPrecondition);
  EXPECT_FALSE(it.query(1, request_for<proto::Scan>(key_range::all())).ok());
  ASSERT_TRUE(it.command(3, part).ok());
  part.set_begins(false);
  part.set_ends(true);
  EXPECT_FALSE(it.command(1, part).ok());
  EXPECT_EQ(it.ask<proto::Usage>(3, part).revision(), 40);
  EXPECT_FALSE(it.command(1, copy_at(39, "older")).ok());
}

TEST_F(store_import, a_copy_takes_another_source_only_if_it_is_replaced) {
  const auto from = [](std::uint64_t source) {
    proto::Import part = copy_at(40, "v");
    part.set_source(source);
    return part;
  };
  ASSERT_TRUE(it.command(1, from(5)).ok());
  ASSERT_TRUE(it.command(1, from(0)).ok()) << "a snapshot has no cluster id";
  it.reload();
  proto::Import other = from(6);
  EXPECT_EQ(it.command(1, other).code, absl::StatusCode::kFailedPrecondition);
  other.set_replaces_source(true);
  EXPECT_TRUE(it.command(1, other).ok());
  EXPECT_FALSE(it.command(1, from(5)).ok());
}

TEST_F(store_import, version_2_replays_without_sources) {
  it.begin_at(2);
  proto::Import part = copy_at(40, "v");
  for (const std::uint64_t source : {5U, 6U}) {
    part.set_source(source);
    EXPECT_TRUE(it.command(1, part).ok());
  }
}

TEST_F(store_import, keys_that_readers_have_seen_change_only_with_the_revision) {
  ASSERT_TRUE(it.command(1, copy_at(40, "v")).ok());
  EXPECT_EQ(it.ask<proto::Usage>(1, copy_at(40, "v")).revision(), 40);
  EXPECT_EQ(it.ask<proto::Usage>(1, copy_at(40, "of another etcd")).revision(), 41);
  EXPECT_EQ(compacted_for(41), 42);
}

}  // namespace
}  // namespace atomix::resources::store::import_test
