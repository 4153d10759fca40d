package contract;

import jakarta.persistence.EntityManager;

record JpaStorage(EntityManager entities) implements Adapter.Storage {
    @Override
    public void update(String sql) {
        entities.createNativeQuery(sql).executeUpdate();
    }

    @Override
    public void count() {
        entities.find(Counter.class, 1).add();
    }
}
