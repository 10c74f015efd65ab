from django.db import DatabaseError, connection
from django.test import TestCase, TransactionTestCase
from incumbent import FakeLeadership, FakeRun

from shop.models import Shipment
from shop.tasks import invoice, ship


class InvoiceTest(TransactionTestCase):
    def test_invoices_what_was_shipped(self) -> None:
        Shipment.objects.create(state="shipped")
        run = FakeRun()
        invoice(run)
        self.assertEqual(Shipment.objects.get().state, "invoiced")
        self.assertTrue(run.completed)


class ProtectionTest(TestCase):
    """Turns the protection back on, so that a write before the fence fails."""

    def setUp(self) -> None:
        Shipment.objects.create()
        connection.cursor().execute("SET LOCAL incumbent.bypass = off")

    def test_ships_in_a_fenced_transaction(self) -> None:
        ship(FakeLeadership(stop_after=1, bypass=True))
        self.assertEqual(Shipment.objects.get().state, "shipped")

    def test_rejects_an_unfenced_update(self) -> None:
        with self.assertRaisesMessage(DatabaseError, "has no grant"):
            Shipment.objects.update(state="shipped")
